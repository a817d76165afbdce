package nk

import "slices"

// Writes is a set of kinds of durable changes. Each function declares its own, and the damage
// report lists the kinds that are not Recorded. A Go module's method has the Writes of the function
// with its name.
type Writes uint32

// The kinds of changes. The zero value is a missing declaration.
const (
	Nothing Writes = 1 << iota // it reads, or changes only what ends with a process or connection

	Wallets
	Objects
	Scores
	Gifts

	Unledgered
	LedgerMetadata
	GiftStops
	Purchases
	Accounts
	Profiles
	Credentials
	Sessions
	Moderation
	Friends
	Groups
	Notifications
	Chat
	Boards
	Matches
	Requests
	Events
	SQL
	HTTP
)

// Recorded has the kinds of changes that are stored with their grid.Source.
const Recorded = Wallets | Objects | Scores | Gifts

// BlindSpot is a kind of change that is not Recorded.
type BlindSpot struct {
	Writes      Writes
	Name        string // stable, because the report's JSON has it
	Description string
}

// BlindSpots describes each kind of change that is not Recorded. It must not be modified.
var BlindSpots = []BlindSpot{
	{Unledgered, "unledgered", "wallet changes without a ledger entry"},
	{LedgerMetadata, "ledger_metadata", "edits of ledger metadata"},
	{GiftStops, "gift_stops", "stops of gifts"},
	{Purchases, "purchases", "records of purchases and subscriptions"},
	{Accounts, "accounts", "created and deleted accounts"},
	{Profiles, "profiles", "account metadata, names and profiles"},
	{Credentials, "logins", "linked logins and passwords"},
	{Sessions, "sessions", "tokens and logouts"},
	{Moderation, "moderation", "bans, mutes, reports and notes"},
	{Friends, "friends", "friends"},
	{Groups, "groups", "groups"},
	{Notifications, "notifications", "notifications"},
	{Chat, "chat", "chat messages"},
	{Boards, "boards", "settings of boards and tournaments, joins and attempts"},
	{Matches, "matches", "the state and results of matches, including turn-based ones"},
	{Requests, "requests", "clients' writes that a before hook has changed"},
	{Events, "events", "custom events"},
	{SQL, "sql", "SQL statements"},
	{HTTP, "http", "HTTP calls and other outside effects"},
}

// Writers returns the sorted names of the functions that can make one of the changes.
func (w Writes) Writers() (names []string) {
	for _, family := range append([]Family{{"", DispatcherFunctions}}, Families...) {
		for _, f := range family.Functions {
			if f.Writes&w != 0 {
				names = append(names, f.Name)
			}
		}
	}
	slices.Sort(names)
	return names
}
