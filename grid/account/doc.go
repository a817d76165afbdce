// Package account implements player accounts: usernames, login identities and bans. Everything that
// a login needs is stored in slots, so logging in does not read the database.
//
//	Client.Login           finds or creates the account for an identity
//	Client.Link, Unlink    add or remove a login identity
//	Client.Rename          changes the username; SetDisplayName changes the display name
//	Client.Get, Named, Of  look up an account by user id, username or identity
//	Client.Some            returns random users
//	Client.Logout, EndOthers, Ban, Delete
//	Client.Confirm, Restore    verify an address, reset a password, undo a deletion
//	Client.HashPassword, Authenticate
//
// # Identities and user ids
//
// An identity is an id from a provider: custom, device, email, jwt, a social login provider such as
// apple, an OpenID Connect issuer, or one that the game's modules have registered.
//
// A new account gets the user id derived from its identity (grid.UserID). Players had the same id
// before accounts existed, so they keep their earlier records, sessions and messages. When an
// identity is linked to another account or released, the slot of its derived id records the new
// owner. Without such an entry, the identity belongs to the derived user id. A login therefore
// queries one slot, or two for a linked identity.
//
// User ids are never reused. Logging in with an identity that was unlinked, or whose account was
// deleted, creates an account with a random id in the same slot.
//
// An account imported from Nakama keeps its random user id, so all of its identities are linked.
// See import.go.
//
// # Handles
//
// A handle is a username or an identity, and belongs to at most one account. The account is stored
// in the user's slot and the handle's owner in the handle's slot, so claiming a handle involves
// both:
//
//	handle's slot  KindHold        reserves the handle for ReservedFor
//	user's slot    KindSetName or  claims it, unless the reservation has expired
//	               KindAddIdentity
//	  → handle's slot  KindSettle  records the new owner
//
// A generated username is chosen to hash to the user's own slot, so KindCreate needs only one step.
//
// A reservation may never be claimed. The handle's slot cannot simply expire it, because slot
// clocks differ. It asks the user's slot (KindAsk) and keeps the reservation until the answer
// (KindSettle) arrives. After answering, the user's slot rejects claims under earlier reservations.
//
// # Search
//
// Each slot indexes the names of its own users, and updates the index in the command that changes
// an account. Results are therefore always current, and a login needs no extra message. In return,
// a search by name queries every slot, however few accounts there are.
//
// # Tokens
//
// Every token and connection has a grid.Grant, which dates it. A ban, a password reset, a global
// logout or an exclusive login sets the account's version to the current time, which revokes all
// earlier grants. The logout of a single login is stored until its tokens expire. The grant is
// checked on every HTTP request, when a session opens or resumes, when it asks for tokens, and in
// each command with which a player changes the account's logins. See revoke.go.
//
// In a cluster, gateways check tokens against cached accounts (cache.go). Accounts.setRow reports
// each change, whose reply then waits for those caches. A command that revokes something must
// therefore go straight to the user's slot, not through a slot's outbox, and satisfy MayChange.
//
// # Releasing a username
//
// Messages, presences and records include usernames, and gateways cache the names of their
// connected users. A released name must therefore stay unavailable while a connection might still
// use it. If the user has no connection, the name is available immediately. Otherwise:
//
//	user's slot  KindSetName     renames; the sessions notify gateways and streams
//	  → name's slot  KindSettle  releases the old name but reserves it for the same user
//	  → user's slot  KindAsk     sent after ReservedFor, and repeated until answered
//	  → name's slot  KindSettle  frees the name once all gateways have acknowledged the
//	                             new one; see session.SendOnceKnown
//
// An unreachable gateway blocks the name until it responds or is declared dead. A deleted account
// has no sessions, so its name is held only for ReservedFor. That gives gateways time to learn of
// the deletion, and far exceeds the timeout of messages in flight.
//
// # Guests
//
// A slot records the last day on which each user has played (seen.go). Package retention uses it to
// remove idle guests, in steps that a returning guest cancels (guests.go).
//
// # Invariants
//
//	I1  No two accounts have the same name, or the same identity, at any time.
//	I2  When no messages are in flight, a handle's slot knows its owner.
//	I3  A user id never passes to another player, and at most one login reports creating it.
//	    Only Restore brings a deleted account back.
//	I4  A command that fails has changed nothing and sent nothing.
//	I5  A clone never changes.
//	I6  A name released by a connected user is unavailable to others for ReservedFor, and
//	    until all gateways of the user's sessions know the new name.
//	I7  No link or unlink takes away an account's last working login. An e-mail address without
//	    a password does not count. Only MoveLogin, for staff, may take the last one.
//
// # Concurrency, failure and limits
//
// The slot's lock guards Accounts. It admits one Apply, Tick or Clone, or any number of queries. A
// Client is safe for concurrent use. If it fails between steps, the same login or change can be
// retried immediately, and an unclaimed name is freed after a minute.
//
// An account with one identity uses about 230 bytes across all slots. The limits are
// grid.NameBytesMax, IdentitiesMax per account, and RowsMax accounts and handles per slot.
package account
