package hosted

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/session"
)

// Message kinds of the client requests.
const (
	KindCreate  grid.Kind = 0x2501
	KindFind    grid.Kind = 0x2502
	KindList    grid.Kind = 0x2503
	KindGet     grid.Kind = 0x2504
	KindStore   grid.Kind = 0x2505
	KindLoad    grid.Kind = 0x2506
	KindRemove  grid.Kind = 0x2507
	KindClose   grid.Kind = 0x2508
	KindApprove grid.Kind = 0x2509
	KindUpdate  grid.Kind = 0x250A
)

// KindChanged is the push of a match's Host.
const KindChanged grid.Kind = 0x25E1

// Message kinds that a gateway sends to a match's slot.
const (
	kindStart   grid.Kind = 0x2581
	kindReserve grid.Kind = 0x2582
	kindRelease grid.Kind = 0x2583
	kindInspect grid.Kind = 0x2591 // a query
)

const unknownCommand = "hosted matches have no command"

// The client operations on hosted matches.
var (
	Create = grid.Operation[*CreateRequest, Listing]{Decode: decodeListing,
		Kind: KindCreate, Name: "hosted.create", Changes: true, OfSession: true,
		Priority: grid.NewMatch, Expose: grid.SDK}
	Find = grid.Operation[*FindRequest, Listing]{Decode: decodeListing,
		Kind: KindFind, Name: "hosted.find", Expose: grid.SDK}
	List = grid.Operation[*ListRequest, Page]{Decode: decodePage,
		Kind: KindList, Name: "hosted.list", Priority: grid.NewMatch, Expose: grid.SDK}
	Get = grid.Operation[*Request, Host]{Decode: DecodeHost,
		Kind: KindGet, Name: "hosted.get", Expose: grid.SDK}
	Store = grid.Operation[*StoreRequest, struct{}]{Decode: grid.DecodeNothing,
		Kind: KindStore, Name: "hosted.store", Write: true, OfSession: true, Expose: grid.SDK}
	Load = grid.Operation[*Request, Snapshot]{Decode: decodeSnapshot,
		Kind: KindLoad, Name: "hosted.load", OfSession: true, Expose: grid.SDK}
	Approve = grid.Operation[*ApproveRequest, struct{}]{Decode: grid.DecodeNothing,
		Kind: KindApprove, Name: "hosted.approve", Write: true,
		Priority: grid.Essential, Expose: grid.SDK}
	Remove = grid.Operation[*RemoveRequest, struct{}]{Decode: grid.DecodeNothing,
		Kind: KindRemove, Name: "hosted.remove", Write: true, Frees: true,
		Priority: grid.Essential, Expose: grid.SDK}
	Close = grid.Operation[*Request, struct{}]{Decode: grid.DecodeNothing,
		Kind: KindClose, Name: "hosted.close", Write: true, Frees: true,
		Priority: grid.Essential, Expose: grid.SDK}
	Update = grid.Operation[*UpdateRequest, Host]{Decode: DecodeHost,
		Kind: KindUpdate, Name: "hosted.update", Write: true, Since: updateLevel, Expose: grid.SDK}
)

// Feature registers hosted matches with a node.
var Feature = grid.Feature{
	Kinds:  0x2500,
	Since:  grid.HostedLevel,
	Lacks:  unknownCommand,
	Scopes: "matches",
	Pushes: []grid.PushType{grid.PushOf[Host](KindChanged, "hosted.changed", "all on S")},
	Ops: func(s grid.Services) []grid.Op {
		g := &gateway{Services: s,
			storeLimit:  rate.Every(storeInterval, StoreBurstMax, ""),
			updateLimit: rate.Every(updateInterval, UpdateBurstMax, "")}
		return []grid.Op{
			Create.ServedBy(readCreate, g.create, appendListing),
			Find.ServedBy(readFind, g.find, appendListing),
			List.ServedBy(readList, g.list, appendPage),
			grid.Prepared(Get, prepare),
			grid.Prepared(Store, g.prepareStore),
			grid.Prepared(Load, prepare),
			grid.Prepared(Remove, prepareRemove),
			grid.Prepared(Close, prepare),
			grid.Prepared(Approve, prepareApprove),
			grid.Prepared(Update, g.prepareUpdate),
		}
	},
	Internal: []grid.Op{
		{Kind: kindStart, Name: "hosted.start", Write: true, Idempotent: true},
		{Kind: kindReserve, Name: "hosted.reserve", Write: true, Idempotent: true, Enters: true},
		{Kind: kindRelease, Name: "hosted.release", Write: true, Idempotent: true, Frees: true},
	},
	Closed:   []grid.StreamKind{grid.StreamMatch},
	Owns:     func(key []byte) bool { return match.SortOfKey(key) == match.Hosted },
	Admit:    admit,
	HoldSeat: holdSeat,
	State:    grid.StateOf(New, Decode),
	Things:   [2]string{"hosted_matches", "hosted_seats"},
}

// gateway serves the operations on the caller's node.
type gateway struct {
	grid.Services
	stores      rate.Buckets // by user
	storeLimit  rate.Limit
	updates     rate.Buckets // by user
	updateLimit rate.Limit
}

// The errors of hosted matches. Package lobby has the errors about codes and seats.
var (
	ErrEnded = fault.Define(fault.NotFound, "hosted.ended",
		"the hosted match has ended, or never existed")
	ErrNotHost = fault.Define(fault.PermissionDenied, "hosted.not_host",
		"only the match's current host may do this: see hosted.get")
	// ErrClosed has the reason of a removal. A host removes the players who arrive just before its
	// match closes, and a game should not need two cases for one refusal.
	ErrClosed = &fault.Error{Code: fault.PermissionDenied, Reason: session.Kicked.Err().Reason,
		Message: "the host has closed the match to new players"}
)

// listedKey returns the key of a match's entry in the directory.
func listedKey(id grid.ID) []byte { return grid.AppendKey(nil, directory.Hosted, id[:]) }
