// Package audit stores the audit log: who did what through the admin API or with a named key.
//
// The log is the state of one slot, so it is replicated, is part of backups and needs no database.
// It shares that slot with the staff accounts, so both are available at the same times.
//
// # Invariants
//
//	I1  Each Class has its own size limit. A new entry evicts only older entries of its class.
//	I2  Storing an entry twice has no further effect, and a known result is never replaced.
//	I3  A query examines at most scanMax entries, so a search does not hold up the shard.
package audit

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// FieldBytesMax is the maximum length of each field of an audit entry.
const FieldBytesMax = 512

// The results of an action.
const (
	OK      = "ok"
	Refused = "refused" // the caller was not identified, or did not have the right
	Failed  = "failed"
	Unknown = "unknown" // the action was started and may have taken effect
)

// Class is a group of entries that share a size limit.
type Class uint8

// The classes of entries. Their numbers are stored.
const (
	Changes   Class = iota // changes and exports through the admin API
	Backend                // changes with named keys on the client port
	Logins                 // logins, changes to the caller's own account, and audited reads
	Refusals               // refused requests of identified callers
	Anonymous              // refused requests of unidentified callers
	Lists                  // copies of changes, which hold their Players
	classes
)

// classBytes holds the size limit of each class. Changing it needs a new feature level.
var classBytes = [classes]int64{32 << 20, 8 << 20, 4 << 20, 2 << 20, 1 << 20, 32 << 20}

// Entry records one action.
type Entry struct {
	ID      string    `json:"id"` // unique; later entries have greater ids
	Time    time.Time `json:"time"`
	Actor   string    `json:"actor"` // such as "staff:ann", "key:shop", "token" or "anonymous"
	Role    string    `json:"role"`
	Address string    `json:"address"` // the IP address that the request came from
	Action  string    `json:"action"`  // the name of a route or an operation
	Target  string    `json:"target"`
	Details string    `json:"details"`
	Result  string    `json:"result"`
	Error   string    `json:"error"`
	// Players holds the 16-byte ids of further players that the action concerns. A search for one
	// of them finds the entry.
	Players string `json:"-"`
}

// Recorded is the event that a node publishes for each finished action.
var Recorded = event.NewType("audit.recorded",
	"actor role address action target details result error",
	"an action was recorded in the audit log")

// NewID returns the id of an entry for the given time. The suffix makes it unique.
func NewID(at time.Time, suffix string) string {
	return fmt.Sprintf("%016x%s", max(at.UnixMicro(), 0), suffix)
}

// Texts returns the entry's text fields except ID, in the order of Recorded.Fields.
func (e *Entry) Texts() [8]*string {
	return [...]*string{
		&e.Actor, &e.Role, &e.Address, &e.Action, &e.Target, &e.Details, &e.Result, &e.Error}
}

// Truncate replaces invalid UTF-8 in the entry's fields, and shortens them to FieldBytesMax.
func (e *Entry) Truncate() {
	for _, text := range e.Texts() {
		if *text = strings.ToValidUTF8(*text, "\uFFFD"); len(*text) > FieldBytesMax {
			*text = strings.ToValidUTF8((*text)[:FieldBytesMax-len("…")], "") + "…"
		}
	}
}

// entryFields is the length of an encoded entry: [class, id, time, texts...]. The class Lists
// adds the players.
const entryFields = 11

func appendEntry(b []byte, class Class, e *Entry) []byte {
	count := entryFields
	if class == Lists {
		count++
	}
	b = pack.AppendUint(pack.AppendArray(b, count), uint64(class))
	b = pack.AppendInt(pack.AppendString(b, e.ID), e.Time.UnixMicro())
	for _, text := range e.Texts() {
		b = pack.AppendString(b, *text)
	}
	if class == Lists {
		b = pack.AppendBytes(b, []byte(e.Players))
	}
	return b
}

// decodeEntry decodes the output of appendEntry. The entry's strings share memory with b.
func decodeEntry(b []byte) (_ Class, e Entry, err error) {
	in := pack.NewCursor(b)
	more := in.Fields(entryFields)
	class := in.Uint()
	e.ID, e.Time = pack.View(in.String()), time.UnixMicro(in.Int()).UTC()
	for _, text := range e.Texts() {
		*text = pack.View(in.String())
	}
	if class == uint64(Lists) && more > 0 {
		e.Players, more = pack.View(in.Bytes()), more-1
	}
	if err = cmp.Or(in.End(more), in.Done()); err != nil {
		return 0, e, err
	}
	if class >= uint64(classes) || e.ID == "" || len(b)-len(e.Players) > entryFields*FieldBytesMax {
		return 0, e, fault.New(fault.InvalidArgument, "invalid audit entry")
	}
	return Class(class), e, nil
}
