package slot

import "github.com/thronggrid/throng/grid"

// These interfaces split grid.Addresses into its two methods, because the session feature
// implements one and the party feature the other.
type (
	sessionAddresses interface {
		OfSession(user grid.ID, session grid.SessionID) (grid.Address, bool)
	}
	partyAddresses interface {
		OfParty(key []byte) []grid.Address
	}
)

var ticketsAt = find[grid.Tickets]()

// tickets returns the matchmaker's state. If this slot has none, it returns the empty state that
// all slots share. That state contains no tickets, so the methods of grid.Tickets cannot modify it.
func (s states) tickets() grid.Tickets { return s.at(ticketsAt).(grid.Tickets) }

// Resumed implements grid.Tickets.
func (s states) Resumed(t *grid.Turn, user grid.ID, at grid.Address) {
	s.tickets().Resumed(t, user, at)
}

// NamesChanged implements grid.Tickets.
func (s states) NamesChanged(t *grid.Turn, user grid.ID, session grid.SessionID, n grid.Names) {
	s.tickets().NamesChanged(t, user, session, n)
}

// Ended implements grid.Tickets.
func (s states) Ended(t *grid.Turn, user grid.ID, session grid.SessionID) {
	s.tickets().Ended(t, user, session)
}

// Regrouped implements grid.Tickets.
func (s states) Regrouped(t *grid.Turn, party grid.ID) { s.tickets().Regrouped(t, party) }

// OfSession implements grid.Addresses.
func (s states) OfSession(user grid.ID, session grid.SessionID) (grid.Address, bool) {
	return s.at(sessionsAt).(sessionAddresses).OfSession(user, session)
}

// OfParty implements grid.Addresses.
func (s states) OfParty(key []byte) []grid.Address {
	return s.at(partiesAt).(partyAddresses).OfParty(key)
}
