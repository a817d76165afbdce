package grid

import (
	"cmp"
	"math"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
)

// A Bound identifies a limit that operators can set below its built-in maximum.
type Bound uint8

// The configurable limits. The comment on each names its configuration key.
const (
	ContentBytesBound        Bound = iota // chat_content_bytes_max
	StatusBytesBound                      // status_bytes_max
	BoardMetadataBytesBound               // board_metadata_bytes_max
	RecordMetadataBytesBound              // record_metadata_bytes_max
	PageRecordsBound                      // page_records_max
	StripesBound                          // stripes_max, per board
	StreamsPerSessionBound                // streams_per_session_max
	// Prepare cannot count boards or channels. The node therefore sets BoardsBound or ChannelsBound
	// only while that limit is reached. While the bound is set, requests that would create another
	// board or channel are rejected.
	BoardsBound   // boards_max
	ChannelsBound // channels_max
	// TailBytesBound never rejects a request. Its value travels with each chat message, and limits
	// how many bytes of recent messages the channel keeps in memory.
	TailBytesBound         // chat_tail_bytes
	StorageValueBytesBound // storage_value_bytes_max
	DataBytesBound         // match_data_bytes_max
	MetadataBytesBound     // metadata_bytes_max
	TicketsBound           // matchmaker_tickets_max, per player
	// PatienceBound never rejects a request. It is the default of a ticket, in nanoseconds.
	PatienceBound         // matchmaker_patience
	TransactionBytesBound // transaction_bytes_max
	CurrenciesBound       // wallet_currencies_max
	bounds
)

// boundTexts holds each bound's configuration key and the error format used when it is exceeded.
var boundTexts = [bounds]struct{ key, text string }{
	ContentBytesBound: {"chat_content_bytes_max", "a content of %d bytes: use up to %d"},
	StatusBytesBound:  {"status_bytes_max", "a status of %d bytes: use up to %d"},
	BoardMetadataBytesBound: {"board_metadata_bytes_max",
		"%d bytes of a board's metadata: use up to %d"},
	RecordMetadataBytesBound: {"record_metadata_bytes_max",
		"%d bytes of a record's metadata: use up to %d"},
	PageRecordsBound: {"page_records_max", "a limit of %d records: ask for up to %d"},
	StripesBound:     {"stripes_max", "a board of %d stripes: use up to %d"},
	StreamsPerSessionBound: {"streams_per_session_max",
		"the session is on %d streams, of at most %d: untrack some first"},
	BoardsBound: {"boards_max",
		"this would be board %d, of at most %d: delete some, or use those there are"},
	ChannelsBound: {"channels_max",
		"this would be the first message in room %d, of at most %d: use a room that has messages"},
	TailBytesBound:         {key: "chat_tail_bytes"},
	StorageValueBytesBound: {"storage_value_bytes_max", "a value of %d bytes: use up to %d"},
	DataBytesBound:         {"match_data_bytes_max", "data is too large (%d bytes); use up to %d"},
	MetadataBytesBound: {"metadata_bytes_max",
		"metadata or content is too large (%d bytes); use up to %d"},
	TicketsBound:          {key: "matchmaker_tickets_max"},
	PatienceBound:         {key: "matchmaker_patience"},
	TransactionBytesBound: {"transaction_bytes_max", "the request writes %d bytes; use up to %d"},
	CurrenciesBound: {"wallet_currencies_max",
		"a wallet would have %d currencies, of at most %d"},
}

// The defaults and maximums of the bounds that several features share.
const (
	// DataBytesDefault is the default of DataBytesBound. DataBytesCeiling is its maximum, which
	// leaves room for Base64 in the largest frame.
	DataBytesDefault, DataBytesCeiling = 4 << 20, 12 << 20
	// MetadataBytesDefault is the default of MetadataBytesBound. MetadataBytesCeiling is its
	// maximum, at which a notification still fits one value of a snapshot.
	MetadataBytesDefault, MetadataBytesCeiling = 256 << 10, 960 << 10
	// TransactionBytesDefault is the default of TransactionBytesBound. TransactionBytesCeiling is
	// its maximum, which leaves room for index entries in record.TransactionBytesMax.
	TransactionBytesDefault, TransactionBytesCeiling = 32 << 20, 64 << 20
)

// Key returns the configuration key that sets the bound.
func (b Bound) Key() string { return boundTexts[b].key }

// Limit describes how a feature's Bound can be configured.
type Limit struct {
	Bound
	Doc string // help text; `size` in it marks a byte count, and `time` a duration
	Max int    // highest allowed value
	Min int    // lowest allowed value; 0 means 1
	// Default applies when the limit is not configured. Zero means Max.
	Default int
	// Of, if set, makes this a limit on the number of objects per node. It names the object type,
	// which is an entry of Feature.Things. The count is checked every second and is unlimited by
	// default.
	Of string
}

// Limits holds the configured value of each Bound. Zero, or a value above the built-in maximum,
// selects that maximum. A nil *Limits is all zeros.
//
// Only the node that receives a request reads the configuration. Prepare checks the limits that
// depend only on the request. Limits that depend on state travel in the command, so that all
// replicas apply it identically.
type Limits [bounds]int

// Of returns the value of a bound, or 0 if it is not set.
func (l *Limits) Of(b Bound) int {
	if l == nil {
		return 0
	}
	return l[b]
}

// Check returns an error if n exceeds the bound.
func (l *Limits) Check(b Bound, n int) error { return l.CheckOr(b, n, math.MaxInt) }

// CheckData returns an error if n bytes are too many for a match, party or stream message.
func (l *Limits) CheckData(n int) error { return l.CheckOr(DataBytesBound, n, DataBytesDefault) }

// CheckMetadata returns an error if n bytes are too many for a document that server code stores.
func (l *Limits) CheckMetadata(n int) error {
	return l.CheckOr(MetadataBytesBound, n, MetadataBytesDefault)
}

// CheckOr is like Check, with a limit for when the bound is not set.
func (l *Limits) CheckOr(b Bound, n, unset int) error {
	if most := cmp.Or(l.Of(b), unset); n > most {
		return b.Exceeded(fault.InvalidArgument, n, most)
	}
	return nil
}

// Exceeded returns the error for a value n that is above the given maximum.
func (b Bound) Exceeded(code fault.Code, n, most int) error {
	t := &boundTexts[b]
	e := fault.New(code, t.text+" (the server's %s)", n, most, t.key)
	e.Setting = t.key
	return e
}

// SettingOf returns the configuration key that an error from Exceeded names, or fault.NoSetting.
// It reads the message, for an error that was encoded and has lost its Setting.
func SettingOf(e *fault.Error) string {
	rest, closed := strings.CutSuffix(e.Message, ")")
	key := rest[strings.LastIndexByte(rest, ' ')+1:]
	for b := range bounds {
		if closed && key == b.Key() {
			return key
		}
	}
	return fault.NoSetting
}
