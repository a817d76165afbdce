package main

import (
	"reflect"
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

// declarations renders the TypeScript declaration file.
func declarations(families []family, signatures map[string]signature) (string, error) {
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
		"Functions": declaredFunctions(families, signatures),
		"Hooks":     describeHooks(hook.Methods()), "Messages": describeHooks(hook.Messages()),
		"Results": results.declarations()})
	return b.String(), err
}

// declaredFunctions returns the signatures in the order of the reference page. It includes the
// unsupported functions, so that a project that mentions them still compiles.
func declaredFunctions(families []family, signatures map[string]signature) (all []signature) {
	for _, f := range families {
		for _, r := range f.Functions {
			for _, name := range r.javaScriptNames() {
				s := signatures[name]
				if r.Missing != "" {
					s = signature{name + "(...args: any[]): any",
						"@deprecated Always throws: " + javaScriptNote(r.Missing) + "."}
				}
				all = append(all, s)
			}
		}
	}
	return all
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
