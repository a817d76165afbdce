// Package wallet stores players' integer balances of game currencies, with a ledger of all changes.
// It uses record tables and has no state in slots.
//
//	Get      returns a user's balances; players can read only their own
//	Update   credits and debits several wallets atomically
//	Ledger   lists a wallet's changes, newest first
//
// Only a backend can change wallets and read ledgers.
//
// # Tables
//
//	wallets         user_id, a UUID    key
//	                entries, a uint    number of changes
//	                doc                {currency: amount, …}
//
//	wallet_ledger   user_id, a UUID    key
//	                number, a uint     key: the change's number, from 1
//	                time, an int       Unix microseconds
//	                doc                {"changes": {currency: amount, …}, "metadata"}
//
// An entry imported from Nakama also has "id" and "updated" in its document, and a row in EntryIDs.
// Other optional fields hold its source, its origin (origin.go) and a reversal's Rule.
//
// # Invariants
//
//	I1  No change makes a balance negative or above AmountMax.
//	I2  The changes in a user's ledger add up to the wallet, unless a change had NoLedger, an
//	    entry was removed, or the wallet was imported.
//	I3  A request is atomic, and executes once even if the client retries it.
//	I4  No metadata, written or edited, changes what the server takes an entry for.
//	I5  A stored rule keeps the meaning that it had at the feature level at which it was stored.
//
// # Failure and limits
//
// Requests fail without record tables. A change for a user who has neither an account nor a wallet
// fails with NOT_FOUND. Ledgers are kept as long as the wallet. See limits.go for the limits.
package wallet
