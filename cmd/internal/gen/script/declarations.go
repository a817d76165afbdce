package main

import (
	"reflect"
	"regexp"
	"strings"
	"text/template"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/nkruntime"
)

// resultTypes lists the message structs that nk functions return. The structs that they contain
// are declared too.
var resultTypes = []any{nakama.Account{}, nakama.ChannelMessage{}, nakama.Friend{},
	nakama.FriendOfFriend{}, nakama.GroupUser{}, nakama.LeaderboardRecord{}, nakama.Match{},
	nakama.Party{}, nakama.StorageObject{}, nakama.StorageObjectAck{}, nakama.Tournament{},
	nakama.UserGroup{}, nakama.ValidatedPurchase{}, nakama.ValidatedSubscription{}}

// hookTypes describes an API method or a socket message that can have hooks.
type hookTypes struct {
	Name, Request, Reply string
	Served               bool
}

// Member returns the name of a socket message inside its envelope.
func (h hookTypes) Member() string { return strings.ToLower(h.Name[:1]) + h.Name[1:] }

// declarations renders the TypeScript declaration file. It includes the unsupported functions, so
// that a project that mentions them still compiles.
func declarations(families []family) (string, error) {
	t, err := template.ParseFiles("nkruntime.d.ts.tmpl")
	if err != nil {
		return "", err
	}
	results := typeWriter{named: make(map[string]string)}
	for _, message := range resultTypes {
		results.of(reflect.TypeOf(message))
	}
	var b strings.Builder
	err = t.Execute(&b, map[string]any{"Enums": nkruntime.Enums,
		"Families": families,
		"Hooks":    describeHooks(hook.Methods()), "Messages": describeHooks(hook.Messages()),
		"Results": results.declarations()})
	return b.String(), err
}

var optionalType = regexp.MustCompile(`\?: (<[^<>]*>|[^,(){}])+[,)]`)

// Declaration returns the signature with null added to the type of each optional parameter.
func (f function) Declaration() string {
	return f.JavaScript + optionalType.ReplaceAllStringFunc(f.Signature, func(p string) string {
		return p[:len(p)-1] + " | null" + p[len(p)-1:]
	})
}

func describeHooks(names []string) (all []hookTypes) {
	for _, name := range names {
		request, reply, served := hook.TypeScript(name)
		if !served {
			request, reply = "Data", "any"
		}
		all = append(all, hookTypes{name, request, reply, served})
	}
	return all
}
