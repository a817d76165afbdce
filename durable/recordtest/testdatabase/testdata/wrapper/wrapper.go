// Package wrapper reaches a database as the tests' support packages do.
package wrapper

import (
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// World reaches a database through a method.
type World struct{}

// Open returns the URL of an empty schema.
func (World) Open(t *testing.T) string { return postgres.StartPostgreSQL(t).Empty(t) }
