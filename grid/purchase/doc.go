// Package purchase records in-app purchases and subscriptions in record tables.
//
// The stores' APIs are behind the Stores interface, which netio/purchase implements. Client
// combines that interface with this package's operations to validate receipts and to handle the
// stores' notifications. A Record request can be part of a bundle, which then grants the goods in
// the same transaction.
//
// # Invariants
//
//	I1  Exactly one Record request finds a transaction ID new. Rows are never deleted.
//	I2  A row keeps its first owner. Deleting the account leaves it ownerless, until a
//	    subscription is paid for again.
//	I3  A refund ends only when the store reverses it or a subscription is paid again.
//	I4  An older report about a subscription never replaces a newer one.
//
// # Concurrency, failure and limits
//
// The package keeps no state in memory. Each write is one serializable transaction, and needs
// feature level 3. The limits are in purchase.go.
package purchase
