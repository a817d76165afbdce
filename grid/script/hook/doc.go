// Package hook presents requests to scripts in Nakama's form, whichever transport they arrive on,
// and converts the scripts' results back into requests. It is independent of the script language.
//
// Scripts receive a request as a tree of JSON-like values. Each field has a shape, which validates
// and normalizes it on its way to and from the script. The shapes are derived from the structs in
// grid/nakama. camel.go uses the same shapes to build the form that JavaScript receives.
//
// Nakama's transports supply JSON. For the binary protocol, a view (views.go) maps an operation to
// the equivalent Nakama request. An operation without a view is hooked under its own name, as a
// list of fields (plain.go).
//
// # Field names
//
// A hook sees a field of an operation's request struct if Nakama's request has a field of the same
// name, ignoring case and underscores. Group also matches group_id, and Users matches user_ids. The
// tag nakama:"max_count" sets another name, or several separated by commas, and nakama:"-" hides
// the field. Positions come from the order of the fields and their codec tags. Join fails if it
// cannot convert a field. Replies are converted by package nakama, as for its own transports.
//
// # Invariants
//
//	I1  A request that cannot be converted for its before hook is rejected.
//	I2  Binary fields that a hook does not change, or cannot see, are passed on byte for byte.
//	I3  Every operation that players can send has a name under which it can be hooked.
//
// All values are immutable once built, and safe for concurrent use.
package hook
