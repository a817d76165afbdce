package friend

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/record"
)

// Message kinds of the client requests.
const (
	KindAdd       grid.Kind = 0x0A01
	KindRemove    grid.Kind = 0x0A02
	KindBlock     grid.Kind = 0x0A03
	KindList      grid.Kind = 0x0A04
	KindOfFriends grid.Kind = 0x0A05
	KindCount     grid.Kind = 0x0A06
)

// The client operations on friends.
var (
	// Add invites players, or accepts their invitations.
	Add = changing(KindAdd, "friend.add")
	// Remove ends friendships, declines or withdraws invitations, and lifts blocks.
	Remove = changing(KindRemove, "friend.remove")
	// Block blocks players.
	Block = changing(KindBlock, "friend.block")
	List  = grid.Operation[*ListRequest, ListReply]{
		Kind: KindList, Name: "friend.list", Decode: decodeListReply}
	OfFriends = grid.Operation[*OfFriendsRequest, OfFriendsReply]{
		Kind: KindOfFriends, Name: "friend.of_friends", Decode: decodeOfFriendsReply}
	Count = grid.Operation[*CountRequest, CountReply]{
		Kind: KindCount, Name: "friend.count", Decode: decodeCountReply}
)

func changing(kind grid.Kind, name string) grid.Operation[*ChangeRequest, ChangeReply] {
	return grid.Operation[*ChangeRequest, ChangeReply]{
		Kind: kind, Name: name, Changes: true, Decode: decodeChangeReply}
}

// Feature registers friends with a node.
var Feature = grid.Feature{
	Kinds:  0x0A00,
	Scopes: "social",
	Events: []*event.Type{friendChanged},
	Since:  2,
	Ops: func(s grid.Services) []grid.Op {
		from, to := reader{s.Records}, changer{&s, &account.Client{Calls: s.Calls}}
		return []grid.Op{
			Add.ServedBy(readChange, to.add, appendChangeReply),
			Remove.ServedBy(readChange, to.remove, appendChangeReply),
			Block.ServedBy(readChange, to.block, appendChangeReply),
			List.ServedDirectlyBy(readList, from.list, appendListReply),
			OfFriends.ServedBy(readOfFriends, from.ofFriends, appendOfFriendsReply),
			Count.ServedDirectlyBy(readCount, from.count, appendCountReply),
		}
	},
	Closed:     []grid.StreamKind{grid.StreamDirect},
	Admit:      admit,
	Entered:    entered,
	Tables:     []*record.Table{Table, Counts},
	DeleteUser: DeleteUser,
}
