package authoritative

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
)

// seating tracks a match's seats. A user has a seat while one of the user's sessions is present, or
// while the seat is reserved.
type seating struct {
	locked   bool
	reserved map[grid.ID]reservation
	// unwanted holds the users that the handler has rejected or kicked. Play sends them elsewhere.
	unwanted map[grid.ID]bool
	// founders holds the users that Play has created the match for, until somebody joins.
	founders []grid.ID

	seatsChanged   bool
	reportedAt     int64
	reportedClosed bool
	reseating
}

type reservation struct {
	until   int64          // in µs
	session grid.SessionID // the ended session that had the seat, if any
	// stranger means that Play has chosen this match for one user, and could choose another.
	stranger bool
}

var errNoSeat = fault.Define(fault.PermissionDenied, "match.no_seat",
	"the match has no seat for this player: it is full or locked, or needs its code")

// SetLocked implements Dispatcher.
func (l *loop) SetLocked(locked bool) {
	l.seatsChanged = l.seatsChanged || locked != l.locked
	l.locked = locked
	if locked {
		l.noteBegun()
	}
}

// Code implements Dispatcher.
func (l *loop) Code() string { return lobby.Code(l.lobby) }

// isClosed reports whether the match gives out no more seats.
func (l *loop) isClosed() bool { return l.locked || l.moving }

func (l *loop) countsSeats() bool { return l.rules.MaxPlayers > 0 || l.lobby != "" || l.locked }

// seated returns the users who have a seat.
func (l *loop) seated() map[grid.ID]bool {
	l.expireSeats(l.host.Clock.Micros())
	all := make(map[grid.ID]bool, len(l.present)+len(l.reserved))
	for _, p := range l.present {
		all[p.User] = true
	}
	for user := range l.reserved {
		all[user] = true
	}
	return all
}

func (l *loop) expireSeats(now int64) {
	for user, r := range l.reserved {
		if r.until < now {
			l.release(user)
		}
	}
}

func (l *loop) hasRoom(seated map[grid.ID]bool, newcomers int) bool {
	if newcomers == 0 { // even a closed match admits the users who have seats
		return true
	}
	return !l.isClosed() && len(seated)+newcomers <= l.rules.size()
}

// hasSeatFor reports whether a user may try to join. Only Play gives out the seats of a match with
// a code, because anyone can list the match's id.
func (l *loop) hasSeatFor(user grid.ID) bool {
	if lobby.HasCode(l.lobby) {
		return l.seated()[user]
	}
	return l.hasRoomFor(user)
}

// hasRoomFor reports whether a user has a seat, or can take a free one.
func (l *loop) hasRoomFor(user grid.ID) bool {
	if !l.countsSeats() {
		return true
	}
	seated := l.seated()
	return seated[user] || l.hasRoom(seated, 1)
}

// assign reserves seats for all of the users that the lobby has sent, or for none.
func (l *loop) assign(users []grid.ID) error {
	seated := l.seated()
	if err := l.checkRoom(seated, users); err != nil {
		return err
	}
	for _, user := range users {
		_, isReserved := l.reserved[user]
		if isReserved || !seated[user] {
			l.reserve(user)
		}
	}
	if len(users) == 1 && l.areStrangers(seated, users) {
		l.markStranger(users[0])
	}
	return nil
}

// checkRoom returns an error unless all of the users can have seats. It notes the founders.
func (l *loop) checkRoom(seated map[grid.ID]bool, users []grid.ID) error {
	l.seatsChanged = true // the lobby waits for a confirmation, or is out of date
	if l.moved {
		return lobby.ErrFull
	}
	newcomers := 0
	for _, user := range users {
		if seated[user] {
			continue
		}
		if l.unwanted[user] {
			return errUnwanted
		}
		newcomers++
	}
	if !l.hasRoom(seated, newcomers) {
		return lobby.ErrFull
	}
	if newcomers > 0 && l.refusesStrangers() {
		return lobby.ErrFull
	}
	if l.founders == nil && len(seated) == 0 {
		l.founders = users
	}
	return nil
}

// errUnwanted is lobby.ErrFull with a message that Play recognises.
var errUnwanted = &fault.Error{Code: lobby.ErrFull.Code, Reason: lobby.ErrFull.Reason,
	Message: "the match does not admit this player"}

func isUnwanted(err error) bool { return fault.Of(err).Message == errUnwanted.Message }

// areStrangers reports whether Play may send the users elsewhere if the handler refuses them. It
// must not if the match was created for them, because it would create one match after another.
func (l *loop) areStrangers(seated map[grid.ID]bool, users []grid.ID) bool {
	isKnown := func(user grid.ID) bool { return seated[user] || slices.Contains(l.founders, user) }
	return !lobby.HasCode(l.lobby) && !slices.ContainsFunc(users, isKnown)
}

func (l *loop) markStranger(user grid.ID) {
	if r, found := l.reserved[user]; found {
		r.stranger = true
		l.reserved[user] = r
	}
}

// reserve holds a seat for a user who is about to join or return.
func (l *loop) reserve(user grid.ID) {
	if !l.countsSeats() {
		return
	}
	if l.reserved == nil {
		l.reserved = make(map[grid.ID]reservation)
	}
	r, renewed := l.reserved[user]
	r.until = l.host.Clock.Micros() + arrivalMax.Microseconds()
	l.reserved[user] = r
	l.seatsChanged = l.seatsChanged || !renewed
}

// holdSeat reserves the seat of a player whose session has ended. Kicking that session frees it.
func (l *loop) holdSeat(p Player) {
	l.reserve(p.User)
	if r, found := l.reserved[p.User]; found {
		l.reserved[p.User] = reservation{until: r.until, session: p.Session}
	}
}

func (l *loop) freeHeldSeat(s grid.SessionID) {
	for user, r := range l.reserved {
		if r.session == s {
			l.turnAway(user)
		}
	}
}

func (l *loop) release(user grid.ID) {
	delete(l.reserved, user)
	l.seatsChanged = true
}

// turnAway frees the reserved seat of a rejected or kicked user.
func (l *loop) turnAway(user grid.ID) {
	l.release(user)
	if l.lobby == "" || lobby.HasCode(l.lobby) {
		return
	}
	if l.unwanted == nil || len(l.unwanted) >= PlayersMax {
		l.unwanted = make(map[grid.ID]bool)
	}
	l.unwanted[user] = true
}

// isReportDue reports whether the next update must tell the match's lobby about its seats.
func (l *loop) isReportDue(now int64) bool {
	if l.lobby == "" {
		return false
	}
	l.expireSeats(now)
	isOld := now-l.reportedAt >= lobby.ReportEvery.Microseconds()
	return l.seatsChanged || isOld || l.reportedClosed != l.isClosedToPlay(now)
}

// nextReport returns the seats for the next update.
func (l *loop) nextReport() seats {
	now := l.host.Clock.Micros()
	if !l.isReportDue(now) {
		return seats{}
	}
	users := sortedIDs(l.seated())
	l.seatsChanged = false
	l.reportedAt = now
	l.reportedClosed = l.isClosedToPlay(now)
	if l.moved {
		users = nil
	}
	return seats{size: l.rules.size(), locked: l.reportedClosed, users: users}
}

// isClosedToPlay reports whether the lobby should send nobody to the match.
func (l *loop) isClosedToPlay(now int64) bool {
	return l.locked || l.moved || l.isDeserted(now) || l.refusesStrangers()
}

// desertedAfter is long enough for a reload or a short loss of the connection.
const desertedAfter = 5 * time.Second

// isDeserted reports whether all players of a public match have been away for a while. They have
// probably quit.
func (l *loop) isDeserted(now int64) bool {
	areAllAway := len(l.present) > 0 && len(l.awaySince) >= len(l.present)
	if !areAllAway || lobby.HasCode(l.lobby) {
		return false
	}
	for _, since := range l.awaySince {
		if now-since < desertedAfter.Microseconds() {
			return false
		}
	}
	return true
}

// savedSeats is the part of a savedMatch that the list of present players does not imply.
//
//codec:generate append=.append decode=.decode
type savedSeats struct {
	locked   bool
	reserved []grid.ID
	unwanted []grid.ID
	lone     string `codec:"omitempty"` // see saveLone
}

func (l *loop) saveSeats() *savedSeats {
	lone := l.saveLone()
	if !l.locked && len(l.reserved)+len(l.unwanted)+len(lone) == 0 {
		return nil
	}
	return &savedSeats{locked: l.locked, reserved: sortedIDs(l.reserved),
		unwanted: sortedIDs(l.unwanted), lone: lone}
}

func (l *loop) restoreSeats(saved *savedSeats) {
	l.seatsChanged = true
	if saved == nil {
		saved = new(savedSeats)
	}
	l.restoreLone(saved.lone)
	l.locked = saved.locked
	// Before the reservations, because turnAway frees a user's seat.
	for _, user := range saved.unwanted {
		l.turnAway(user)
	}
	for _, user := range saved.reserved {
		l.reserve(user)
	}
}

func sortedIDs[V any](all map[grid.ID]V) []grid.ID {
	return slices.SortedFunc(maps.Keys(all), compareIDs)
}

func compareIDs(a, b grid.ID) int { return bytes.Compare(a[:], b[:]) }
