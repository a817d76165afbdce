package wallet

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// An entry's origin says how it came about. It has a field of its own, because metadata belongs to
// the game, which can write and edit anything there.
//
// Releases up to feature level 6 left only notes in the metadata, so an entry without a stored
// origin gets one from those notes. Any other entry whose metadata looks like such a note is stored
// with originGame. Most entries need no origin.
const (
	originImport     = "import"      // an import has replaced the balances
	originStaff      = "staff"       // a change through the admin API
	originPurchase   = "purchase"    // a change in the same bundle as a purchase
	originGift       = "gift"        // a gift to everyone, or any gift of an earlier release
	originListedGift = "listed_gift" // a gift to listed players
	originGame       = "game"        // an ordinary change, whatever its metadata says
	// originUnclear is an earlier release's entry with a source and ImportMetadata. It counts as an
	// ordinary change, but an import by server code left the same entry.
	originUnclear = "unclear"
)

// ImportMetadata is the note on the entry with which an import has replaced a wallet's balances.
// A game's change with the same metadata is not an import.
const ImportMetadata = `{"reason":"import"}`

// StaffNote is the metadata of a change by staff. It does not name the staff member, because
// players receive their ledger in an export.
type StaffNote struct {
	Reason    string `json:"reason,omitempty"`
	RequestID string `json:"admin_request"`
}

func originOf(cause grid.Cause) string {
	switch cause {
	case grid.CauseImport:
		return originImport
	case grid.CauseStaff:
		return originStaff
	case grid.CausePurchase:
		return originPurchase
	}
	return ""
}

func (e *Entry) isImport() bool { return e.origin == originImport }

// setOrigin completes a new entry. The origin is empty for an ordinary change.
func (e *Entry) setOrigin(origin string) {
	e.origin = origin
	e.importNote = e.Metadata == ImportMetadata
	if origin == originStaff {
		e.request = staffRequestIn(e.Metadata)
	}
	e.disownNotes()
}

// inferOrigin completes a stored entry that has no origin.
func (e *Entry) inferOrigin() {
	if e.origin == "" {
		e.setOrigin(e.originInNotes())
	}
}

// setMetadata replaces a stored entry's metadata, and keeps its origin.
func (e *Entry) setMetadata(metadata string) {
	e.inferOrigin()
	e.Metadata = metadata
	e.disownNotes()
}

// disownNotes keeps inferOrigin from reading a game's metadata as an earlier release's note.
func (e *Entry) disownNotes() {
	if e.origin == "" && e.originInNotes() != "" {
		e.origin = originGame
	}
}

// originInNotes returns the origin for which an earlier release wrote this metadata, or "".
func (e *Entry) originInNotes() string {
	hasSource := e.Function != ""
	switch {
	case e.Metadata == ImportMetadata && hasSource:
		return originUnclear
	case e.Metadata == ImportMetadata:
		return originImport
	case hasSource:
		return ""
	case strings.HasPrefix(e.Metadata, `{"gift":"`):
		return originGift
	case staffRequestIn(e.Metadata) != "":
		return originStaff
	}
	return ""
}

// staffRequestIn returns the request id if the metadata is a StaffNote.
func staffRequestIn(metadata string) string {
	if !strings.Contains(metadata, `"admin_request"`) { // spares other changes the decoding
		return ""
	}
	var note StaffNote
	if json.Unmarshal([]byte(metadata), &note) != nil {
		return ""
	}
	return note.RequestID
}

// FindStaffChange returns the entry that staff have made with the given request id, or nil. It
// searches the newest page of the ledger.
func FindStaffChange(
	ctx context.Context, records record.Store, user grid.ID, requestID string,
) (*Entry, error) {
	page, err := reader{records}.ledger(ctx, nil, &LedgerRequest{User: user, Limit: PageEntriesMax})
	for _, e := range page.Entries {
		e.inferOrigin()
		if e.origin == originStaff && e.request == requestID {
			return &e, nil
		}
	}
	return nil, err
}
