package develop

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ListFiles lists the deployed code and data files by path.
var ListFiles = route.New(route.Spec{Name: "modules.files", Pattern: "GET /admin/modules/files",
	Doc: "List the deployed files", Scope: route.ModulesRead}, listFiles)

// ModuleFiles is a page of deployed files.
type ModuleFiles struct {
	Files  []ModuleFile `json:"files"`
	Cursor string       `json:"cursor,omitempty"`
}

// ModuleFile is a deployed file. JavaScript and TypeScript sources are bundled before deployment.
type ModuleFile struct {
	Path  string `json:"path"`
	Bytes int    `json:"bytes"`
}

func listFiles(c *route.Call, q *NameFilter) (out ModuleFiles, err error) {
	files := route.Service[*deploy.Node](c).Files()
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if contains(path, q.Query) {
			out.Files = append(out.Files, ModuleFile{path, len(files[path])})
		}
	}
	out.Files, out.Cursor, err = pageOf(out.Files, q.Page)
	return out, err
}

// ListFunctions lists the registered functions and hooks, with their calls on all nodes.
var ListFunctions = route.New(route.Spec{Name: "modules.functions",
	Pattern: "GET /admin/modules/functions", Scope: route.ModulesRead,
	Doc: "List functions with their calls and errors"}, listFunctions)

// FunctionsRequest selects functions by kind or name.
type FunctionsRequest struct {
	NameFilter
	Sort string `json:"sort,omitempty"` // "calls", "errors" or "time"; by default kind and name
}

// ScriptFunctions is a page of registered functions.
type ScriptFunctions struct {
	Functions []ScriptFunction `json:"functions"`
	Missing   []uint32         `json:"missing"` // nodes that did not reply and are not counted
	Cursor    string           `json:"cursor,omitempty"`
}

// ScriptFunction is a registered function, with its calls since the modules were loaded.
type ScriptFunction struct {
	Kind      string             `json:"kind"` // such as "rpc" or "before"
	Name      string             `json:"name"`
	Language  string             `json:"language"`
	Calls     uint64             `json:"calls,string"`
	Errors    uint64             `json:"errors,string"`
	Seconds   float64            `json:"seconds"` // the total duration, including waits
	LastError script.RecentError `json:"last_error,omitzero"`
}

var functionOrders = map[string]func(a, b ScriptFunction) int{
	"":       func(_, _ ScriptFunction) int { return 0 },
	"calls":  func(a, b ScriptFunction) int { return cmp.Compare(b.Calls, a.Calls) },
	"errors": func(a, b ScriptFunction) int { return cmp.Compare(b.Errors, a.Errors) },
	"time":   func(a, b ScriptFunction) int { return cmp.Compare(b.Seconds, a.Seconds) },
}

func listFunctions(c *route.Call, q *FunctionsRequest) (out ScriptFunctions, err error) {
	order := functionOrders[q.Sort]
	if order == nil {
		return out, fault.New(fault.InvalidArgument, "sort must be calls, errors or time")
	}
	byNode, missing := route.Service[Cluster](c).Functions(c)
	sums := map[nk.Key]ScriptFunction{}
	for _, all := range byNode {
		for _, s := range all {
			f := sums[s.Key]
			sums[s.Key] = ScriptFunction{Kind: s.Mode, Name: s.Name,
				Language: s.Language, Calls: f.Calls + s.Calls, Errors: f.Errors + s.Failed,
				Seconds: f.Seconds + s.Time.Seconds(), LastError: newer(f.LastError, s.LastError)}
		}
	}
	for _, k := range slices.SortedFunc(maps.Keys(sums), nk.Key.Compare) {
		if contains(k.Mode+" "+k.Name, q.Query) {
			out.Functions = append(out.Functions, sums[k])
		}
	}
	slices.SortStableFunc(out.Functions, order)
	out.Missing = missing
	out.Functions, out.Cursor, err = pageOf(out.Functions, q.Page)
	restoreHookNames(out.Functions)
	return out, err
}

// restoreHookNames replaces the lower-case names of hooks with Nakama's spelling.
func restoreHookNames(all []ScriptFunction) {
	for _, name := range slices.Concat(hook.Methods(), hook.Messages()) {
		for i, f := range all {
			if (f.Kind == nk.Before || f.Kind == nk.After) && strings.EqualFold(f.Name, name) {
				all[i].Name = name
			}
		}
	}
}
