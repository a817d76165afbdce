// Package call runs operations for goroutines that can block, such as HTTP handlers and features
// that call other features. Event loops never block: they use their own shard clients, and hand
// blocking work to goroutines that use this package.
//
// A Client prepares a request with its caller's rights. A pooled worker then sends it to the
// responsible slot, on any node, and waits. The worker follows redirects and merges the replies of
// several slots, so the caller sees one reply. An operation with a Serve function needs no worker.
// Lists use QueryMany, which reads many slots with at most one round trip per shard.
// A Survey does the same for a query that all slots must answer.
//
// Each shard, the record tables and password hashing have separate budgets (budgets.go), so one
// that is slow delays only the requests that need it. Reads of this node's memory need no budget.
//
// A node has one Client. It also holds the state that all transports share: rate and size limits
// (limits.go), hooks (hook.go) and request metrics.
//
// A write carries a request ID, so it is applied once even if the shard client retries it. If the
// context ends first, the error reports that the outcome is unknown.
package call
