package grid

import "github.com/thronggrid/throng/grid/fault"

// Peer is what an edge knows of a client besides who it is. Scripts are told; nobody changes it.
type Peer struct {
	Addr    string              // host:port of the client; behind a proxy the port is 0
	Vars    map[string]string   // of the token that it has shown,
	Expires int64               // and when that expires, in seconds since 1970; 0: it has none
	Lang    string              // as a realtime socket was opened with; "": none
	Header  map[string][]string // of a request over HTTP
}

// ErrRefused is what a player is told whose request a hook has refused without a reason.
var ErrRefused = &fault.Error{Code: fault.NotFound, Thrown: true,
	Message: "Requested resource was not found."}
