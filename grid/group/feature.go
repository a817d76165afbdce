package group

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/record"
)

// Message kinds of the client requests.
const (
	KindCreate  grid.Kind = 0x0B01
	KindUpdate  grid.Kind = 0x0B02
	KindDelete  grid.Kind = 0x0B03
	KindJoin    grid.Kind = 0x0B04
	KindLeave   grid.Kind = 0x0B05
	KindAdd     grid.Kind = 0x0B06
	KindKick    grid.Kind = 0x0B07
	KindBan     grid.Kind = 0x0B08
	KindRank    grid.Kind = 0x0B09
	KindList    grid.Kind = 0x0B11
	KindGet     grid.Kind = 0x0B12
	KindMembers grid.Kind = 0x0B13
	KindPlaces  grid.Kind = 0x0B14
)

// The operations that change groups.
var (
	Create = grid.Operation[*CreateRequest, CreateReply]{
		Kind: KindCreate, Name: "group.create", Changes: true,
		Decode: decodeCreateReply}
	Update = grid.Operation[*UpdateRequest, Done]{
		Kind: KindUpdate, Name: "group.update", Changes: true, Decode: decodeDone}
	Delete = grid.Operation[*DeleteRequest, DeleteReply]{
		Kind: KindDelete, Name: "group.delete", Changes: true,
		Decode: decodeDeleteReply}
	// Join joins an open group, or requests to join a closed one.
	Join = grid.Operation[*OneRequest, Done]{
		Kind: KindJoin, Name: "group.join", Changes: true, Decode: decodeDone}
	// Leave lets a user leave a group.
	Leave = grid.Operation[*OneRequest, Done]{
		Kind: KindLeave, Name: "group.leave", Changes: true, Decode: decodeDone}
	// Add adds users to a group, whether or not they have asked to join.
	Add = grid.Operation[*UsersRequest, Done]{
		Kind: KindAdd, Name: "group.add", Changes: true, Decode: decodeDone}
	// Kick removes users from a group. It also declines join requests and lifts bans.
	Kick = grid.Operation[*UsersRequest, Done]{
		Kind: KindKick, Name: "group.kick", Changes: true, Decode: decodeDone}
	// Ban removes users from a group and prevents them from rejoining.
	Ban = grid.Operation[*UsersRequest, Done]{
		Kind: KindBan, Name: "group.ban", Changes: true, Decode: decodeDone}
	Rank = grid.Operation[*RankRequest, Done]{
		Kind: KindRank, Name: "group.rank", Changes: true, Once: true,
		Decode: decodeDone}
)

// The operations that read groups.
var (
	List = grid.Operation[*ListRequest, ListReply]{
		Kind: KindList, Name: "group.list", Decode: decodeListReply}
	Get = grid.Operation[*GetRequest, ListReply]{
		Kind: KindGet, Name: "group.get", Decode: decodeListReply}
	ListMembers = grid.Operation[*MembersRequest, MembersReply]{
		Kind: KindMembers, Name: "group.members", Decode: decodeMembersReply}
	Places = grid.Operation[*PlacesRequest, PlacesReply]{
		Kind: KindPlaces, Name: "group.places", Decode: decodePlacesReply}
)

// Feature registers groups with a node.
var Feature = grid.Feature{
	Kinds:      0x0B00,
	Scopes:     "social",
	Events:     events,
	Since:      2,
	Ops:        ops,
	Tables:     []*record.Table{Groups, Names, Members},
	DeleteUser: DeleteUser,
	Closed:     []grid.StreamKind{grid.StreamGroup},
	Admit:      admit,

	BeforeDeleteUser: handOver,
}

func ops(s grid.Services) []grid.Op {
	from := reader{s.Records}
	to := &service{s, &account.Client{Calls: s.Calls}}
	return []grid.Op{
		Create.ServedBy(readCreate, to.create, appendCreateReply),
		Update.ServedBy(readUpdate, to.edit, appendDone),
		Delete.ServedBy(readDelete, to.delete, appendDeleteReply),
		Join.ServedBy(readOne, to.join, appendDone),
		Leave.ServedBy(readOne, to.leave, appendDone),
		Add.ServedBy(readUsers, to.serve(adds), appendDone),
		Kick.ServedBy(readUsers, to.serve(kicks), appendDone),
		Ban.ServedBy(readUsers, to.serve(bans), appendDone),
		Rank.ServedBy(readRank, to.rank, appendDone),
		List.ServedBy(readList, from.list, appendListReply),
		Get.ServedBy(readGet, from.get, appendListReply),
		ListMembers.ServedBy(readMembers, from.members, appendMembersReply),
		Places.ServedBy(readPlaces, from.places, appendPlacesReply),
	}
}
