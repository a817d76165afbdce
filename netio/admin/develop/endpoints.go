package develop

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ListEndpoints lists the API methods and RPC functions that CallEndpoint can call.
var ListEndpoints = route.New(route.Spec{Name: "explorer.list", Pattern: "GET /admin/explorer",
	Doc: "List API methods and RPC functions", Scope: route.FunctionsCall}, listEndpoints)

// rpcPrefix starts the endpoint name of an RPC function.
const rpcPrefix = "rpc/"

// Endpoints lists the endpoints by name.
type Endpoints struct {
	Endpoints []Endpoint `json:"endpoints"`
}

// Endpoint is a method of Nakama's API, or an RPC function.
type Endpoint struct {
	Name        string `json:"name"`         // such as "GetAccount" or "rpc/daily_reward"
	Route       string `json:"route"`        // where clients call it over REST
	Template    string `json:"template"`     // a request with all fields empty
	Login       bool   `json:"login"`        // the request itself identifies the player
	NeedsPlayer bool   `json:"needs_player"` // a backend cannot call it
	ReadOnly    bool   `json:"read_only"`    // it changes nothing, although its hooks might
}

func listEndpoints(c *route.Call, _ *route.Empty) (Endpoints, error) {
	var all []Endpoint
	for _, m := range nakama.Methods {
		all = append(all, Endpoint{Name: m.Name, Route: m.Route, Template: template(m.Request),
			Login: m.Login, NeedsPlayer: needsPlayer(&m), ReadOnly: readOnly(&m)})
	}
	for _, f := range route.Service[*deploy.Node](c).Functions() {
		if name := rpcPrefix + f.Name; f.Mode == nk.RPC {
			all = append(all, Endpoint{Name: name, Route: "POST /v2/" + name, Template: "{}"})
		}
	}
	slices.SortFunc(all, func(a, b Endpoint) int { return strings.Compare(a.Name, b.Name) })
	return Endpoints{all}, nil
}

// template returns the JSON of an empty request or field. Optional fields are null, so that an
// unedited template does not clear anything. A list of objects has one element.
func template(t reflect.Type) string {
	if enum, ok := reflect.New(t).Interface().(nakama.Enum); ok {
		return strconv.Quote(enum.Names()[0])
	}
	switch t.Kind() {
	case reflect.Struct:
		var fields []string
		for _, f := range nakama.FieldsOf(t) {
			fields = append(fields, fmt.Sprintf("%q:%s", f.Name, template(f.Type)))
		}
		return "{" + strings.Join(fields, ",") + "}"
	case reflect.Slice:
		if t.Elem().Kind() == reflect.Struct {
			return "[" + template(t.Elem()) + "]"
		}
		return "[]"
	case reflect.Map:
		return "{}"
	case reflect.Pointer:
		return "null"
	case reflect.String:
		return `""`
	}
	return fmt.Sprint(reflect.Zero(t))
}

// area returns the part of a method's path that follows the version, such as "storage".
func area(m *nakama.Method) string { return strings.Split(m.Route+"/", "/")[2] }

// needsPlayer reports whether a method acts on the calling player's own data.
func needsPlayer(m *nakama.Method) bool {
	switch area(m) {
	case "account", "session", "friend", "notification", "iap":
		return !m.Login
	case "leaderboard", "tournament":
		return !readOnly(m)
	}
	return m.Name == "CreateGroup" || m.Name == "JoinGroup" || m.Name == "LeaveGroup"
}

func readOnly(m *nakama.Method) bool {
	return strings.HasPrefix(m.Route, "GET ") ||
		m.Name == "ReadStorageObjects" || m.Name == "ListSubscriptions"
}

// areaScopes holds the scopes for reading and for writing in each area of the API.
var areaScopes = map[string]struct{ read, write route.Scope }{
	"account":      {route.PlayersRead, route.PlayersWrite},
	"session":      {route.PlayersRead, route.PlayersWrite},
	"user":         {route.PlayersRead, route.PlayersWrite},
	"iap":          {route.WalletsRead, route.WalletsWrite},
	"storage":      {route.StorageRead, route.StorageWrite},
	"leaderboard":  {route.BoardsRead, route.BoardsWrite},
	"tournament":   {route.BoardsRead, route.BoardsWrite},
	"friend":       {route.SocialRead, route.SocialWrite},
	"group":        {route.SocialRead, route.SocialWrite},
	"channel":      {route.SocialRead, route.SocialWrite},
	"notification": {route.SocialRead, route.SocialWrite},
	"match":        {route.MatchesRead, route.MatchesWrite},
	"matchmaker":   {route.MatchesRead, route.MatchesWrite},
	"party":        {route.MatchesRead, route.MatchesWrite},
	"event":        {route.EventsWrite, route.EventsWrite},
}

// scopeOf returns the scope that a method needs. An unlisted area needs route.OperationsAll.
func scopeOf(m *nakama.Method) route.Scope {
	switch scopes, listed := areaScopes[area(m)]; {
	case m.Name == "GetAccount": // the reply has device ids, which are enough to log in
		return route.PlayersExport
	case strings.HasPrefix(m.Name, "Link"):
		return route.PlayersLink
	case m.Name == "DeleteAccount":
		return route.PlayersDelete
	case m.Name == "ListUserGroups":
		return route.SocialRead
	case !listed:
		return route.OperationsAll
	case readOnly(m):
		return scopes.read
	default:
		return scopes.write
	}
}
