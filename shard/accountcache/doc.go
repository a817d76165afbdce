// Package accountcache lets a gateway check tokens without asking the leader of the player's shard.
// See docs/internals/decisions/0044-account-cache.md.
//
// Every node has a Cache and an Invalidator. Each Cache keeps one long poll open to the Invalidator
// of every other node. The reply lists the accounts that have changed there, and grants a lease on
// the shards which that node leads. The next poll confirms the changes. The reply to a command that
// changes an account is held until no Cache can return the old account. A Cache whose polls are
// late gets no lease, so that changes do not keep waiting for it.
//
// # Invariants
//
//	I1  A Cache returns an account only during a lease. The lease counts from when the poll was
//	    sent, and is granted only by a leader that holds its own Raft lease.
//	I2  A reply that grants a lease lists every change that its Cache has not confirmed.
//	I3  An account is not stored if it may have changed since its request was sent.
//	I4  A change is acknowledged when every Cache with a lease has confirmed it and the leases of
//	    earlier leaders have ended, or else after leaseWait.
//	I5  Another leader or term, or a gap in the changes, drops a shard's accounts.
//	I6  Every reply lists the slots that are leaving, and its leases do not cover them. A
//	    migration begins with a change, and freezes its slots only after I4.
//
// A Cache reads the clock, so a pause or a forward jump ends its leases. An Invalidator waits only
// on timers, so that neither can shorten its wait.
//
// # Concurrency and limits
//
// All methods are safe for concurrent use, and none blocks. Options.BytesMax limits a Cache.
package accountcache
