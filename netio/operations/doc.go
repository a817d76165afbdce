// Package operations exposes every operation as JSON for backends and describes them in an OpenAPI
// document. Package nakama serves the routes and checks the server key.
//
// Package jsonform derives an operation's JSON form from its declared types (grid.Types).
//
// A Server is immutable and safe for concurrent use. New fails if an operation uses an unsupported
// type. Calls return *fault.Error. Memory use is proportional to the request size, which the caller
// must limit.
package operations
