package account

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// ReservedFor is how long a reservation of a username or identity lasts.
	ReservedFor = time.Minute
	// RowsMax is the maximum number of accounts in a slot. The same limit applies separately to the
	// slot's handles (usernames and login identities), including reserved ones.
	RowsMax = 1 << 20
	// tickMax is the maximum number of reservations, and of bans, that one Tick processes.
	tickMax = 64
)

// nobody is the zero user id, which means "no owner". By default, a login identity belongs to the
// user id derived from it. Releasing an identity therefore stores this value explicitly, to
// override the default.
var nobody grid.ID

// Accounts is a slot's account state. It holds the accounts of the slot's users. It also records
// the owner of each username and login identity that hashes to this slot.
type Accounts struct {
	users table // user id → account, encoded by Account.append
	// owners maps a username or login identity to the user who owns it. Most identities need no
	// entry: by default, an identity belongs to the account whose user id is derived from it.
	owners   table
	reserved table // username or identity → its encoded reservation
	spent    table // used single-use credentials; see spent.go
	seen     table // user id → the last day on which the user has played; see seen.go
	// due sorts the reservations by the time at which Tick must next check them. Each key is that
	// time, encoded by textOf, followed by the reserved username or identity.
	due btree.Set[string]
	// bans sorts the temporary bans and the mutes by their end. Its keys come from banKey.
	bans btree.Set[string]
	// byName indexes the slot's users for searches, by username and by display name.
	byName [2]nameIndex
}

// reservation sets a username or identity aside for a user until it is added to the user's account.
type reservation struct {
	// until is the expiry, in this slot's logical time. It doubles as the reservation's id, because
	// successive reservations of one username or identity always expire at different times.
	until int64
	// due is when to ask the user's slot whether the reservation was used. Initially it equals the
	// expiry time.
	due  int64
	user grid.ID
}

// reservationBytes is the encoded size of a reservation.
const reservationBytes = 8 + 8 + 16

// New returns the empty account state of one slot.
func New() *Accounts { return new(Accounts) }

// Clone returns an immutable copy of the slot's accounts in O(1).
func (a *Accounts) Clone() *Accounts {
	return &Accounts{users: a.users.clone(), owners: a.owners.clone(),
		reserved: a.reserved.clone(), spent: a.spent.clone(), seen: a.seen.clone(),
		due: *a.due.Copy(), bans: *a.bans.Copy(),
		byName: [2]nameIndex{a.byName[0].clone(), a.byName[1].clone()}}
}

// Sizes returns the count and memory use of accounts and of handles (usernames and identities).
func (a *Accounts) Sizes() (accounts, handles grid.Size) {
	size := func(t *table) grid.Size {
		return grid.Size{Count: int64(t.rows.Len()), Bytes: t.rows.Memory()}
	}
	accounts = size(&a.users)
	accounts.Bytes += a.byName[0].bytes + a.byName[1].bytes
	accounts.Bytes += size(&a.spent).Bytes + size(&a.seen).Bytes
	return accounts, size(&a.owners).Plus(size(&a.reserved))
}

// account returns a user's account, nil if there is none.
func (a *Accounts) account(user grid.ID) *Account {
	row, found := a.users.get(string(user[:]))
	if !found {
		return nil
	}
	// Parsing cannot fail, because Decode validates the rows that come from snapshots.
	x, _ := parseAccount(user, row)
	return x
}

// setAccount stores a new or changed account. That counts as a use, so a guest who was just
// imported, linked or unbanned has the full time to return.
func (a *Accounts) setAccount(t *grid.Turn, x *Account) {
	a.setRow(t, x.User, string(x.encode()))
	a.Seen(t, x.User)
}

// setRow stores a user's encoded account. An empty row deletes the account.
func (a *Accounts) setRow(t *grid.Turn, user grid.ID, row string) {
	old, _ := a.users.get(string(user[:]))
	if old != "" && old != row { // gateways do not cache the absence of an account
		t.AccountChanged(user)
	}
	a.users.set(string(user[:]), row)
	a.reindex(user, namesIn(old), namesIn(row))
	a.scheduleBan(user, old, row)
}

// owner returns the user who owns a username or identity, or the zero id if nobody does. isNew is
// true if there is no record of an earlier owner.
func (a *Accounts) owner(h handle) (user grid.ID, isNew bool) {
	if row, found := a.owners.get(h.key()); found {
		copy(user[:], row)
		return user, false
	}
	if user, is := h.user(); is {
		if _, found := a.users.get(string(user[:])); found {
			return user, false
		}
	}
	return nobody, true
}

func (a *Accounts) setOwner(h handle, user grid.ID) {
	own, isID := h.user()
	if isID && user == own || !isID && user == nobody {
		a.owners.set(h.key(), "")
		return
	}
	a.owners.set(h.key(), string(user[:]))
}

func (a *Accounts) reservation(h handle) (r reservation, found bool) {
	row, found := a.reserved.get(h.key())
	if found {
		r.until, r.due = timeOf(row), timeOf(row[8:])
		copy(r.user[:], row[16:])
	}
	return r, found
}

// reserve stores the reservation for a username or identity. A zero r deletes the reservation.
func (a *Accounts) reserve(h handle, r reservation) {
	if was, found := a.reservation(h); found {
		a.due.Delete(textOf(was.due) + string(h))
	}
	if r.until == 0 {
		a.reserved.set(h.key(), "")
		return
	}
	a.reserved.set(h.key(), textOf(r.until)+textOf(r.due)+string(r.user[:]))
	a.due.Insert(textOf(r.due) + string(h))
}

// textOf encodes a logical time as a string that sorts chronologically.
func textOf(stamp int64) string {
	return string(binary.BigEndian.AppendUint64(nil, uint64(stamp)))
}

// timeOf decodes a logical time that textOf encoded.
func timeOf(text string) int64 { return int64(binary.BigEndian.Uint64([]byte(text[:8]))) }

// Due returns the logical time at which the next reservation or ban expires, or math.MaxInt64.
func (a *Accounts) Due() int64 {
	return min(firstTime(&a.due), firstTime(&a.bans))
}

// firstTime returns the earliest time in a set whose keys start with a time, or math.MaxInt64.
func firstTime(set *btree.Set[string]) int64 {
	first, found := set.Min()
	if !found {
		return math.MaxInt64
	}
	return timeOf(first)
}

// Tick processes expired reservations of usernames and identities. For each, it asks the user's
// slot whether the reservation was used. The reservation is kept until the answer arrives. Tick
// also lifts expired bans.
func (a *Accounts) Tick(t *grid.Turn) {
	a.liftExpiredBans(t)
	for range tickMax {
		first, found := a.due.Min()
		if !found || timeOf(first) > t.Stamp {
			return
		}
		h := handle(first[8:])
		r, _ := a.reservation(h)
		r.due = t.Stamp + ReservedFor.Microseconds()
		a.reserve(h, r)
		send(t, grid.SlotOf(r.user[:]), KindAsk, &body{user: r.user, handle: h, until: r.until})
	}
}

// Encode writes a snapshot: the row counts of the account, owner and reservation tables, followed
// by the rows of each table. The used credentials are a fourth table and the last days of play a
// fifth, but empty tables at the end are omitted.
func (a *Accounts) Encode(e *pack.Encoder) {
	tables := []*table{&a.users, &a.owners, &a.reserved}
	if a.seen.rows.Len() > 0 {
		tables = append(tables, &a.spent, &a.seen)
	} else if a.spent.rows.Len() > 0 {
		tables = append(tables, &a.spent)
	}
	b := pack.AppendArray(e.Begin(), len(tables))
	for _, t := range tables {
		b = pack.AppendUint(b, uint64(t.rows.Len()))
	}
	e.End(b)
	for _, t := range tables {
		t.encode(e)
	}
}

// Decode restores a slot's accounts from a snapshot that Encode wrote.
func Decode(d *pack.Decoder) (*Accounts, error) {
	a, in := New(), d.Next()
	more := in.Fields(3)
	users, owners, reserved := in.Uint(), in.Uint(), in.Uint()
	var spent, seen uint64
	if more > 0 {
		spent = in.Uint()
		more--
	}
	if more > 0 {
		seen = in.Uint()
		more--
	}
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("decode accounts: %w", err)
	}
	if err := a.decodeUsers(d, users); err != nil {
		return nil, fmt.Errorf("decode accounts: %w", err)
	}
	if err := a.owners.decode(d, owners, handleKey(len(nobody)), nil); err != nil {
		return nil, fmt.Errorf("decode names and identities: %w", err)
	}
	if err := a.decodeReservations(d, reserved); err != nil {
		return nil, fmt.Errorf("decode reservations: %w", err)
	}
	if err := a.spent.decode(d, spent, spentKey, nil); err != nil {
		return nil, fmt.Errorf("decode used credentials: %w", err)
	}
	if err := a.seen.decode(d, seen, seenKey, nil); err != nil {
		return nil, fmt.Errorf("decode the last days of play: %w", err)
	}
	return a, nil
}

// decodeUsers reads the users table. It indexes each row at once, because a shard that receives a
// moving slot would have to wait for a later pass over all rows.
func (a *Accounts) decodeUsers(d *pack.Decoder, count uint64) error {
	var entries [len(a.byName)]btree.Set[string]
	err := a.users.decode(d, count, userKey, func(row string) {
		user, names := splitRow(row)
		a.scheduleBan(user, "", row[len(user):])
		for i, name := range indexedNames(names) {
			if name != "" {
				entries[i].Insert(nameEntry(Fold(name), user))
			}
		}
	})
	for i := range a.byName {
		a.byName[i].fill(&entries[i])
	}
	return err
}

func (a *Accounts) decodeReservations(d *pack.Decoder, count uint64) error {
	return a.reserved.decode(d, count, handleKey(reservationBytes), func(row string) {
		h, value := cutHandle(row)
		a.due.Insert(value[8:16] + string(h))
	})
}

// userKey returns the key length of an account row, or 0 if the row is invalid.
func userKey(row string) int {
	var user grid.ID
	if copy(user[:], row) < len(user) {
		return 0
	}
	if _, err := parseAccount(user, row[len(user):]); err != nil {
		return 0
	}
	return len(user)
}

// handleKey returns a function that validates the rows of a table keyed by username or identity.
// The function returns the length of a row's key. It returns 0 if the key is invalid, or if the
// value is not valueBytes long.
func handleKey(valueBytes int) func(row string) int {
	return func(row string) int {
		h, value := cutHandle(row)
		if h == "" || len(value) != valueBytes {
			return 0
		}
		return len(row) - valueBytes
	}
}
