package account

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// FindRequest looks up an account by user id, username or identity. Players can look up only their
// own account, which is the default.
//
//codec:generate request read=readFind required=0
type FindRequest struct {
	User     grid.ID `codec:"user,nil"`
	Name     string
	Identity Identity `codec:"inline"`
}

func (r *FindRequest) validate() error {
	ways := 0
	for _, is := range [...]bool{r.User != grid.ID{}, r.Name != "", r.Identity != Identity{}} {
		if is {
			ways++
		}
	}
	switch {
	case ways > 1:
		return fault.New(fault.InvalidArgument,
			"an account is found by a user id, by a name, or by an identity: send one of them")
	case r.Identity != Identity{} && r.Identity.check() != nil: // whose error quotes the login id
		return fault.New(fault.InvalidArgument,
			"a login needs a provider, and an id of at most %d bytes", IdentityBytesMax)
	}
	return nil
}

// FindReply is an account without its secrets. Encoding: [user, name, created, banned, [[provider,
// id], …], display name]. For a backend, true is appended if the user is shadow-banned.
// If a ban has a reason or an end, the shadow ban flag, the reason and the end are appended.
// The end of a mute and the time of the verification follow, unless both are 0.
//
//codec:generate append=appendFindReply decode=decodeFindReply required=5
//codec:generate order=User,Username,Created,Banned,Identities,DisplayName,Shadowed
type FindReply struct {
	User       grid.ID `codec:"user"`
	grid.Names `codec:"inline"`
	Created    int64 // Unix time in microseconds
	Banned     bool
	Identities []Identity // the user's login identities
	// whether the user is shadow-banned; reported only to backends
	Shadowed bool `codec:"omitempty"`
	// why the user is banned; reported only to backends
	BanReason string `codec:"omitempty"`
	// when the ban ends, in Unix microseconds; 0 if it is permanent
	BanUntil int64 `codec:"grouped"`
	// when the user's mute ends, in Unix microseconds; 0 if the user is not muted
	MutedUntil int64 `codec:"omitempty"`
	// when the e-mail address was verified, in Unix microseconds; 0 if it was not
	Verified int64 `codec:"omitempty"`
}

// BanRequest bans or unbans a user. It ends the user's sessions and revokes all tokens. A ban
// replaces an earlier ban, unless that lasts longer.
//
//codec:generate request read=readBan
type BanRequest struct {
	User   grid.ID `codec:"user,nil"`
	Banned bool    `input:"required"`
	Reason string  `codec:"omitempty"` // a note for staff, which clients never receive
	Until  int64   `codec:"omitempty"` // when the ban ends, in Unix microseconds; 0 for never
	// replace a ban that lasts longer
	Shorten bool `codec:"omitempty"`
}

// ShadowRequest sets or lifts a shadow ban. A shadow ban hides a user's messages and scores from
// others without the user's knowledge.
//
//codec:generate request read=readShadow
type ShadowRequest struct {
	User     grid.ID `codec:"user,nil"`
	Shadowed bool    `input:"required"`
}

// DeleteRequest deletes an account with all of the user's data and ends its sessions. It succeeds
// if the account does not exist.
//
//codec:generate request read=readDelete required=0
type DeleteRequest struct {
	User grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
}

// LogoutRequest revokes all of a user's tokens. Open sessions continue.
//
//codec:generate request read=readLogout required=0
type LogoutRequest struct {
	User grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
}

// Done is the empty reply of a successful operation.
//
//codec:generate append=appendDone decode=decodeDone
type Done struct{}
