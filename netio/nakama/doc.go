// Package nakama is the HTTP transport for Nakama's API, so that games built on Nakama's SDKs work
// unchanged. Server is an http.Handler. Its owner runs the listener and sets timeouts against slow
// clients.
//
// The routes are derived from the method table in grid/nakama, which also has the handlers and
// lists the differences from Nakama. This package adds:
//
//	GET       /healthcheck, /    no authentication; also HEAD and OPTIONS
//	GET, POST /v2/rpc/{id}       a session token, an HTTP key or the server key
//	POST      /v2/op/{name}      the server key
//	GET       /v2/openapi.json   the server key
//	GET       /ws                the realtime socket (see Server.Detect and package envelope)
//
// # Request flow
//
//  1. ServeHTTP handles CORS and finds the route.
//  2. The API key or session token is checked, and the rate limit is applied.
//  3. The path, query and body are decoded into the method's request struct.
//  4. The method runs between its hooks, with the player's rights.
//  5. The reply is encoded as JSON. It is compressed only if it does not fit into one packet.
//
// A gRPC call takes steps 2 to 5 too, with protobuf instead of JSON (grpc.go). The gRPC service has
// every method of the table, plus Healthcheck and RpcFunc.
//
// # Invariants
//
//	I1  The body is read only after the client has sent a valid key or token. The exceptions are
//	    the gRPC method RpcFunc, whose key can be in the body, and forms (see isForm).
//	I2  The memory used for a request's input is proportional to Options.BodyBytesMax.
//	I3  A write that may have been applied never gets a 5xx status, because the .NET SDK would
//	    retry it and an "incr" leaderboard would count it twice. The shard client retries with
//	    the same request ID. After a timeout the reply is 409 ABORTED (outcome unknown).
//
// # Concurrency and errors
//
// All methods are safe for concurrent use. Errors have Nakama's codes and HTTP statuses. Internal
// errors are logged, and the client receives a generic message.
package nakama
