package nk

import (
	"cmp"
	"reflect"
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/rtapi"
	"github.com/heroiclabs/nakama-common/runtime"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/netio/nakama/protobuf"
)

// converter returns a function that converts a struct of package nakama to the message of
// nakama-common that has the same protobuf encoding.
func converter[M, P any]() func(*M) *P {
	codec, err := protobuf.New(reflect.TypeFor[M]())
	if err != nil {
		panic(err)
	}
	return func(m *M) *P {
		var room [512]byte
		out := new(P)
		check(proto.Unmarshal(codec.Append(room[:0], m), any(out).(proto.Message)))
		return out
	}
}

// via is like converter, for a type that build converts to the struct of package nakama.
func via[P, T, M any](build func(*T) M) func(*T) *P {
	convert := converter[M, P]()
	return func(x *T) *P { return convert(new(build(x))) }
}

// messageAck numbers a chat message's fields as in an acknowledgement.
type messageAck struct {
	Ack *nakama.ChannelMessage `pb:"6,ack"`
}

var (
	toAccount        = converter[nakama.Account, api.Account]()
	toUser           = converter[nakama.User, api.User]()
	toFriend         = converter[nakama.Friend, api.Friend]()
	toFriendOfFriend = converter[nakama.FriendOfFriend, api.FriendsOfFriendsList_FriendOfFriend]()
	toGroupUser      = converter[nakama.GroupUser, api.GroupUserList_GroupUser]()
	toRecord         = converter[nakama.LeaderboardRecord, api.LeaderboardRecord]()
	toMessage        = converter[nakama.ChannelMessage, api.ChannelMessage]()
	toAckEnvelope    = converter[messageAck, rtapi.Envelope]()
	toSubscription   = converter[nakama.ValidatedSubscription, api.ValidatedSubscription]()

	toGroup        = via[api.Group](nakama.NewGroup)
	toUserGroup    = via[api.UserGroupList_UserGroup](nakama.NewUserGroup)
	toMatch        = via[api.Match](nakama.NewMatch)
	toParty        = via[api.Party](nakama.NewParty)
	toNotification = via[api.Notification](nakama.NewNotification)
)

// These functions convert the arguments of callbacks.
var (
	Tournament     = via[api.Tournament](nakama.NewTournament)
	purchaseFields = via[api.ValidatedPurchase](nakama.NewValidatedPurchase)
)

// Subscription converts a subscription as it is at the given time.
func Subscription(p *purchase.Purchase, now time.Time) *api.ValidatedSubscription {
	return toSubscription(new(nakama.NewValidatedSubscription(p, now.UnixMicro())))
}

// Leaderboard converts a leaderboard's definition.
func Leaderboard(b *backend.Board) *api.Leaderboard {
	out := &api.Leaderboard{Id: b.Name, SortOrder: 1, Operator: api.Operator(b.Operator + 1),
		PrevReset: uint32(b.PreviousReset()), NextReset: uint32(b.End),
		Metadata: cmp.Or(b.Metadata, "{}"), Authoritative: b.Authoritative,
		CreateTime: &timestamppb.Timestamp{Seconds: b.Created}}
	if b.Sort == leaderboard.Ascending {
		out.SortOrder = 0
	}
	return out
}

// Presence implements runtime.Presence. Its fields are exported for gob and JSON, and have the
// names that Nakama gives them.
type Presence struct {
	Node, UserID, SessionID, Username string
	Reason                            runtime.PresenceReason

	Status              string `json:",omitempty"`
	Hidden, Persistence bool   `json:",omitempty"`
}

// NewPresence returns the presence of a session.
func NewPresence(user grid.ID, id grid.SessionID, username string) *Presence {
	return &Presence{Node: match.Node, UserID: user.String(), Username: username,
		SessionID: alias.OfSession(id).String()}
}

// GetNodeId implements runtime.Presence.
func (p *Presence) GetNodeId() string { return p.Node }

// GetUserId implements runtime.Presence.
func (p *Presence) GetUserId() string { return p.UserID }

// GetSessionId implements runtime.Presence.
func (p *Presence) GetSessionId() string { return p.SessionID }

// GetUsername implements runtime.Presence.
func (p *Presence) GetUsername() string { return p.Username }

// GetReason implements runtime.Presence.
func (p *Presence) GetReason() runtime.PresenceReason { return p.Reason }

// GetStatus implements runtime.Presence.
func (p *Presence) GetStatus() string { return p.Status }

// GetHidden implements runtime.Presence.
func (p *Presence) GetHidden() bool { return p.Hidden }

// GetPersistence implements runtime.Presence.
func (p *Presence) GetPersistence() bool { return p.Persistence }
