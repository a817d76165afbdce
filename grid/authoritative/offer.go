package authoritative

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
)

// offer gives out a match's free seats, and tells its lobby about them.
type offer struct {
	l *loop
	// founders holds the users that Play has created the match for, until somebody joins.
	founders []grid.ID
	unsaved  reservations

	mustReport     bool   // although the roster may not have changed
	reported       uint64 // the roster's version
	reportedAt     int64
	reportedClosed bool
}

func (o *offer) hasCode() bool { return lobby.HasCode(o.l.record.lobby) }

// isPublic reports whether Play chooses the match for players who have named none.
func (o *offer) isPublic() bool { return o.l.record.lobby != "" && !o.hasCode() }

func (o *offer) hasRoom(newcomers int) bool {
	l := o.l
	if newcomers == 0 { // even a closed match admits the users who have seats
		return true
	}
	isClosed := l.roster.IsLocked() || l.reseater.moving
	return !isClosed && l.roster.Seats()+newcomers <= l.rules.size()
}

// hasSeatFor reports whether a user may try to join. Only Play gives out the seats of a match with
// a code, because anyone can list the match's id.
func (o *offer) hasSeatFor(user grid.ID) bool {
	if o.hasCode() {
		return o.l.roster.HasSeat(user)
	}
	return o.hasRoomFor(user)
}

// hasRoomFor reports whether a user has a seat, or can take a free one.
func (o *offer) hasRoomFor(user grid.ID) bool {
	l := o.l
	countsSeats := l.rules.MaxPlayers > 0 || l.record.lobby != "" || l.roster.IsLocked()
	return !countsSeats || l.roster.HasSeat(user) || o.hasRoom(1)
}

// assign reserves seats for all of the users that the lobby has sent, or for none.
func (o *offer) assign(users []grid.ID) error {
	r := o.l.roster
	if err := o.checkRoom(users); err != nil {
		return err
	}
	isStranger := len(users) == 1 && o.areStrangers(users)
	for _, user := range users {
		if r.IsAwaited(user) || !r.HasSeat(user) {
			r.Reserve(user, o.l.clock.running)
		}
	}
	if isStranger {
		r.MarkStranger(users[0])
	}
	return nil
}

// checkRoom returns an error unless all of the users can have seats. It notes the founders.
func (o *offer) checkRoom(users []grid.ID) error {
	l := o.l
	l.attendance.expire(l.clock.now())
	o.mustReport = true // the lobby waits for a confirmation, or is out of date
	if l.reseater.moved {
		return lobby.ErrFull
	}
	newcomers := 0
	for _, user := range users {
		if l.roster.HasSeat(user) {
			continue
		}
		if o.isPublic() && l.roster.IsUnwanted(user) {
			return errUnwanted
		}
		newcomers++
	}
	isClosedToThem := newcomers > 0 && o.refusesStrangers()
	if !o.hasRoom(newcomers) || isClosedToThem {
		return lobby.ErrFull
	}
	if o.founders == nil && l.roster.Seats() == 0 {
		o.founders = users
	}
	return nil
}

// errUnwanted is lobby.ErrFull with a message that Play recognises.
var errUnwanted = &fault.Error{Code: lobby.ErrFull.Code, Reason: lobby.ErrFull.Reason,
	Message: "the match does not admit this player"}

func isUnwanted(err error) bool { return fault.Of(err).Message == errUnwanted.Message }

// areStrangers reports whether Play may send the users elsewhere if the handler refuses them. It
// must not if the match was created for them, because it would create one match after another.
func (o *offer) areStrangers(users []grid.ID) bool {
	isKnown := func(user grid.ID) bool {
		return o.l.roster.HasSeat(user) || slices.Contains(o.founders, user)
	}
	return !o.hasCode() && !slices.ContainsFunc(users, isKnown)
}

// refusesStrangers reports whether Play must send newcomers to a match of the active version.
// Players who share a code have chosen each other, so they still meet in the same match.
func (o *offer) refusesStrangers() bool { return o.isPublic() && o.l.code.staysOutdated() }

// admit reserves seats if the handler accepts the applicant, whose join then needs no second
// decision.
func (o *offer) admit(a *admission) error {
	l := o.l
	if err := o.checkRoom(a.users); err != nil {
		return err
	}
	hasSeat := slices.ContainsFunc(a.users, l.roster.HasSeat)
	hasCompany := l.roster.Players() > l.roster.Away()
	isWorthMoving := hasCompany && !hasSeat
	switch {
	case a.moves && !isWorthMoving:
		return lobby.ErrFull
	case hasSeat:
		return o.assign(a.users)
	}
	areStrangers := o.areStrangers(a.users)
	if _, err := l.joins.attempt(&a.Applicant); err != nil {
		if areStrangers && l.roster.IsUnwanted(a.User) {
			return errUnwanted
		}
		return err
	}
	l.roster.MarkEarly(a.Session)
	for _, user := range a.users { // even if the handler has just locked the match
		l.roster.Reserve(user, l.clock.running)
	}
	return nil
}

// isReportDue reports whether the next update must tell the match's lobby about its seats.
func (o *offer) isReportDue(now int64) bool {
	if o.l.record.lobby == "" {
		return false
	}
	hasChanged := o.reported != o.l.roster.Version() || o.reportedClosed != o.isClosedToPlay()
	isOld := now-o.reportedAt >= lobby.ReportEvery.Microseconds()
	return o.mustReport || hasChanged || isOld
}

// nextReport returns the seats for the next update.
func (o *offer) nextReport() seats {
	l := o.l
	now := l.host.Clock.Micros()
	if !o.isReportDue(now) {
		return seats{}
	}
	o.mustReport = false
	o.reported = l.roster.Version()
	o.reportedAt = now
	o.reportedClosed = o.isClosedToPlay()
	report := seats{size: l.rules.size(), locked: o.reportedClosed}
	if !l.reseater.moved {
		report.users = l.roster.Seated()
	}
	return report
}

// isClosedToPlay reports whether the lobby should send nobody to the match.
func (o *offer) isClosedToPlay() bool {
	return o.l.roster.IsLocked() || o.l.reseater.moved || o.isDeserted() || o.refusesStrangers()
}

// desertedAfter is long enough for a reload or a short loss of the connection.
const desertedAfter = 5 * time.Second

// isDeserted reports whether all players of a public match have been away for a while. They have
// probably quit, which does not matter to a match that stays open without players.
func (o *offer) isDeserted() bool {
	r := o.l.roster
	staysOpen := o.l.rules.EmptyTime > 0
	if r.Away() < r.Players() || o.hasCode() || staysOpen {
		return false
	}
	if r.Players() == 0 {
		return o.l.rules.Defined && r.HoldsSeats()
	}
	recently := o.l.clock.running - desertedAfter.Microseconds()
	hasJustGone := func(m *roster.Member) bool { return m.IsSeated() && m.AwaySince > recently }
	return len(r.Members(hasJustGone)) == 0
}
