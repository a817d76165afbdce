package grid

import "github.com/thronggrid/throng/grid/fault"

// Peer holds details of a client's connection and token. It is immutable.
type Peer struct {
	Addr    string              // host:port of the client; behind a proxy the port is 0
	Vars    map[string]string   // variables from the client's token
	Expires int64               // token expiry in Unix seconds; 0 if there is none
	Lang    string              // language given when opening a realtime socket, if any
	Header  map[string][]string // HTTP request headers
	Grant   Grant               // a player's authority; zero for a backend
}

// ErrRefused is returned to a player when a hook rejects a request without giving a reason.
var ErrRefused = &fault.Error{Code: fault.NotFound, Thrown: true, Reason: "hook.refused",
	Message: "Requested resource was not found."}
