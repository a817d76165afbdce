package route

import (
	"cmp"
	"slices"
	"strings"
)

// Scope is the right to use a group of routes and operations.
type Scope string

// The scopes that roles and named keys can have. Grants describes them.
const (
	ClusterRead        Scope = "cluster.read"
	PlayersRead        Scope = "players.read"
	WalletsRead        Scope = "wallets.read"
	StorageRead        Scope = "storage.read"
	BoardsRead         Scope = "boards.read"
	SocialRead         Scope = "social.read"
	MatchesRead        Scope = "matches.read"
	PrivateRead        Scope = "private.read"
	ReportsRead        Scope = "reports.read"
	ReportsWrite       Scope = "reports.write"
	NotesRead          Scope = "notes.read"
	NotesWrite         Scope = "notes.write"
	TournamentsWrite   Scope = "tournaments.write"
	PlayersWrite       Scope = "players.write"
	PlayersLink        Scope = "players.link"
	PlayersExport      Scope = "players.export"
	PlayersDelete      Scope = "players.delete"
	WalletsWrite       Scope = "wallets.write"
	StorageWrite       Scope = "storage.write"
	BoardsWrite        Scope = "boards.write"
	SocialWrite        Scope = "social.write"
	MatchesWrite       Scope = "matches.write"
	BoardsManage       Scope = "boards.manage"
	ModulesRead        Scope = "modules.read"
	ModulesWrite       Scope = "modules.write"
	MaintenanceWrite   Scope = "maintenance.write"
	FunctionsCall      Scope = "functions.call"
	PlayersImpersonate Scope = "players.impersonate"
	ConfigRead         Scope = "config.read"
	EventsWrite        Scope = "events.write"
	ClusterWrite       Scope = "cluster.write"
	RetentionWrite     Scope = "retention.write"
	Backups            Scope = "backups"
	AuditRead          Scope = "audit.read"
	OperationsAll      Scope = "operations.all"
	StaffManage        Scope = "staff.manage"
)

// These scopes depend on how the caller was identified, and cannot be granted.
const (
	Public    Scope = "public" // needs no credential
	Self      Scope = "self"   // any identified caller
	TokenOnly Scope = "token"  // only the admin token
)

// Role is a set of scopes for a staff account.
type Role string

// The roles of staff accounts.
const (
	Observer  Role = "observer"
	Viewer    Role = "viewer"
	Support   Role = "support"
	Developer Role = "developer"
	Admin     Role = "admin"
)

// Roles lists the roles. Each one has all the scopes of the roles before it.
var Roles = []Role{Observer, Viewer, Support, Developer, Admin}

// Grant describes a scope and names the lowest role that has it.
type Grant struct {
	Scope Scope  `json:"scope"`
	Role  Role   `json:"role"`
	Doc   string `json:"doc"`
}

// Grants lists the scopes that roles have.
var Grants = []Grant{
	{ClusterRead, Observer, "See nodes, shards and charts"},
	{PlayersRead, Observer, "Find players, and see their accounts and sessions"},
	{WalletsRead, Observer, "See wallets, ledgers and purchases"},
	{StorageRead, Observer, "See storage objects"},
	{BoardsRead, Observer, "See leaderboards and tournaments"},
	{SocialRead, Observer, "See friends, groups, chat and notifications"},
	{MatchesRead, Observer, "See matches, parties and the matchmaker"},
	{PrivateRead, Viewer, "See e-mail addresses, login ids, and direct and group chats"},
	{PlayersWrite, Support, "Edit, mute, ban and log out players"},
	{ReportsRead, Support, "See reports, and what players wrote before editing a message"},
	{ReportsWrite, Support, "File and close reports"},
	{NotesRead, Support, "See the notes on a player, and what staff have done to the player"},
	{NotesWrite, Support, "Add and remove notes on a player"},
	{TournamentsWrite, Support, "Create and edit tournaments"},
	{PlayersLink, Support, "Add logins and set passwords, which allows logging in as any player"},
	{PlayersExport, Support, "Export players' data, including the ids that log in as them"},
	{PlayersDelete, Support, "Delete players"},
	{WalletsWrite, Support, "Change wallets and purchases, and send gifts"},
	{StorageWrite, Support, "Write and delete storage objects"},
	{BoardsWrite, Support, "Write and remove scores"},
	{SocialWrite, Support, "Change friends, groups, chat and notifications"},
	{MatchesWrite, Support, "Change matches and parties"},
	{BoardsManage, Developer, "Create and delete leaderboards and tournaments"},
	{ModulesRead, Developer, "See modules, script logs and jobs"},
	{ModulesWrite, Developer, "Deploy, reload and roll back modules"},
	{MaintenanceWrite, Developer, "Close and open the game, and set its minimum version"},
	{FunctionsCall, Developer, "Call the game's RPC functions, and use the API explorer"},
	{PlayersImpersonate, Developer, "Call the API as a player"},
	{ConfigRead, Developer, "See the configuration, without secrets"},
	{EventsWrite, Developer, "Publish custom events"},
	{ClusterWrite, Admin, "Reshard, drain and recover the cluster"},
	{RetentionWrite, Admin, "Preview and set the removal of old chat and idle guests"},
	{Backups, Admin, "Download backups and start checkpoints"},
	{AuditRead, Admin, "Search and export the audit log"},
	{OperationsAll, Admin, "Call every operation"},
	{StaffManage, Admin, "Manage staff accounts and API keys"},
}

// Scopes returns the role's scopes. An unknown role has none.
func (r Role) Scopes() (all []Scope) {
	for _, g := range Grants {
		if slices.Index(Roles, g.Role) <= slices.Index(Roles, r) {
			all = append(all, g.Scope)
		}
	}
	return all
}

// Check returns an error if the role is unknown.
func (r Role) Check() error {
	if !slices.Contains(Roles, r) {
		return invalid("unknown role %.32q: want observer, viewer, support, developer or admin",
			r)
	}
	return nil
}

// The ways in which an Actor can be identified.
const (
	ByToken    = "token" // the admin token
	ByKey      = "key"   // a named API key
	ByPassword = "staff"
	ByOIDC     = "oidc" // OpenID Connect
	ByLink     = "link" // a login link
)

// Actor is the sender of a request. The zero value is an anonymous sender.
type Actor struct {
	Kind   string  `json:"kind"` // ByToken, ByKey, and so on
	Name   string  `json:"name"`
	Role   Role    `json:"role,omitempty"` // empty for a named key
	Scopes []Scope `json:"scopes"`
}

// Has reports whether the actor has a scope. Every named key has PrivateRead, because keys are
// older than that scope; it adds nothing without another one.
func (a *Actor) Has(s Scope) bool {
	return s == Public || s == Self && a.Kind != "" || a.Kind == ByToken ||
		s == PrivateRead && a.Kind == ByKey || slices.Contains(a.Scopes, s)
}

// Sees reports whether a reply may include data of another scope than its route's. Named keys get
// whole replies, on which programs depend.
func (a *Actor) Sees(s Scope) bool { return a.Kind == ByKey || a.Has(s) }

// String returns the actor's name in the audit log, such as "staff:ann".
func (a *Actor) String() string {
	return strings.TrimSuffix(cmp.Or(a.Kind, "anonymous")+":"+a.Name, ":")
}
