// Package nakamadb creates PostgreSQL databases with the layout of Nakama 3.40, as input for tests
// and benchmarks of the import.
package nakamadb

import _ "embed"

// Schema is the SQL script that creates the tables and the system user.
//
//go:embed schema.sql
var Schema string
