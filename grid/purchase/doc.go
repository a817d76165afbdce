// Package purchase records in-app purchases and subscriptions in record tables.
//
// The stores' APIs are behind the Stores interface, which netio/purchase implements. Client
// combines that interface with this package's operations to validate receipts. A Record request can
// be part of a bundle, which then grants the goods in the same transaction.
//
// A game can add stores of its own, each a Provider. Their purchases have the store Custom.
//
// # Notifications
//
// Backlog keeps a store's message as a Task until it is verified and recorded. Recording queues a
// further Task for each callback, in the transaction that detects duplicates. Any node can lease a
// task. A callback runs as a step (package job), and its task stores the history. The job queue
// would not do, because a job cannot be added or removed in a record transaction.
//
// # Invariants
//
//	I1  At most one validation finds a purchase new, and it is granted at most once, to its
//	    owner. Only restoring the player starts both again. Rows are never deleted.
//	I2  A row keeps its first owner. Deleting the account leaves it ownerless, and a
//	    subscription then goes to the next player named in a report.
//	I3  A refund ends only when the store reverses it or a subscription is paid again.
//	I4  An older report about a subscription never replaces a newer one.
//	I5  The callbacks for a row run one at a time and in order, with the row's latest state.
//	I6  The callbacks for one payment's refunds and reversals alternate.
//	I7  A purchase is identified by its store, environment, transaction ID and product, and a
//	    report never changes another purchase. identity.go has the rules for missing parts.
//	I8  The first purchase with a transaction ID has the plain key, without a Variant.
//	I9  A product joins an order only for the player who has validated that order first.
//
// # Concurrency, failure and limits
//
// The package keeps no state in memory. Each write is one serializable transaction. The limits
// are in purchase.go, provider.go and queue.go.
package purchase
