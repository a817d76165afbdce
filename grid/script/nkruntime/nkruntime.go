// Package nkruntime describes the TypeScript namespace "nkruntime", through which server code
// refers to the script API's types and enums.
package nkruntime

import (
	_ "embed" // for Declarations
	"fmt"
	"slices"
	"strings"
)

// FileName is the name of the file that holds Declarations in a game's project.
const FileName = "nkruntime.d.ts"

// Declarations is the namespace's TypeScript declaration file, which `make generate` writes.
//
//go:embed nkruntime.d.ts
var Declarations string

// ModuleFileName and ModuleDeclarations are the same for the built-in module "throng".
const ModuleFileName = "throng.d.ts"

//go:embed throng.d.ts
var ModuleDeclarations string

// Enum is a TypeScript const enum. The compiler replaces each use of a member with its value.
type Enum struct {
	Name, Doc string
	Members   []Member
}

// Member is one constant of an Enum.
type Member struct {
	Name  string
	Value any // an int or a string
}

// Enums lists the namespace's enums. It must not be modified.
var Enums = []Enum{
	{"Codes", "The status codes of errors, as in gRPC.", numbered(1, `CANCELLED UNKNOWN
		INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED
		RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL
		UNAVAILABLE DATA_LOSS UNAUTHENTICATED`)},
	{"SortOrder", "Whether low or high scores rank first.",
		[]Member{{"ASCENDING", "ascending"}, {"DESCENDING", "descending"}}},
	{"Operator", "How a leaderboard combines a new score with the stored one.", operators},
	{"OverrideOperator", "Replaces a leaderboard's operator for one write.", operators},
	{"ChanType", "The kinds of chat channels.", numbered(1, "Room DirectMessage Group")},
	{"GroupUserState", "A player's role in a group.",
		numbered(0, "Superadmin Admin Member JoinRequest Banned")},
	{"PresenceReason", "Why a presence changed.", numbered(0, `PresenceReasonUnknown
		PresenceReasonJoin PresenceReasonUpdate PresenceReasonLeave PresenceReasonDisconnect
		PresenceReasonReplaced`)},
}

var operators = []Member{{"BEST", "best"}, {"SET", "set"}, {"INCREMENTAL", "increment"},
	{"DECREMENTAL", "decrement"}}

func numbered(first int, names string) (all []Member) {
	for i, name := range strings.Fields(names) {
		all = append(all, Member{name, first + i})
	}
	return all
}

// Defines maps the full name of each enum member, such as "nkruntime.Codes.NOT_FOUND", to its value
// as JavaScript source.
func Defines() map[string]string {
	all := make(map[string]string)
	for _, e := range Enums {
		for _, m := range e.Members {
			all["nkruntime."+e.Name+"."+m.Name] = fmt.Sprintf("%#v", m.Value)
		}
	}
	return all
}

// WhyMissing returns a message if the named enum exists but has no such member, and otherwise "".
func WhyMissing(enum, member string) string {
	var names []string
	for _, e := range Enums {
		for _, m := range e.Members {
			if e.Name == enum {
				names = append(names, m.Name)
			}
		}
	}
	if names == nil || slices.Contains(names, member) {
		return ""
	}
	return fmt.Sprintf("nkruntime.%s.%s does not exist: use one of %s",
		enum, member, strings.Join(names, ", "))
}
