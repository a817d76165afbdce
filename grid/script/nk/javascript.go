package nk

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/nakama"
)

// JavaScriptFunctions holds the functions of JavaScript's "nk" object, and JavaScriptDispatcher the
// functions of a match's dispatcher, by their JavaScript names. They must not be modified.
var (
	JavaScriptFunctions  = indexFunctions(Families, JavaScriptName)
	JavaScriptDispatcher = indexFunctions([]Family{{"", DispatcherFunctions}}, JavaScriptName)
	// JavaScriptDefined holds DefinedFunctions.
	JavaScriptDefined = indexFunctions([]Family{{"", DefinedFunctions}}, JavaScriptName)
)

// irregularNames lists the JavaScript names that are not the camelCase form of the Lua name.
var irregularNames = map[string]string{"uuid_v4": "uuidv4",
	"base64url_encode": "base64UrlEncode", "base64url_decode": "base64UrlDecode",
	"link_gamecenter": "linkGameCenter", "unlink_gamecenter": "unlinkGameCenter"}

// luaOnly matches the functions that JavaScript replaces with the initializer, the logger, the ctx
// argument, JSON and Date.
var luaOnly = regexp.MustCompile(`^(register_.*|run_once|logger_.*|get_context|json_.*|time)$`)

// JavaScriptName returns the name of a function in JavaScript's "nk" object, or "" if only Lua has
// the function.
func JavaScriptName(name string) string {
	if luaOnly.MatchString(name) {
		return ""
	}
	return cmp.Or(irregularNames[name], nakama.CamelCase(name))
}

// LuaName returns the name of a function in Lua's "nakama" module, or "" if only JavaScript has it.
func LuaName(name string) string {
	switch name {
	case "binary_to_string", "string_to_binary", "tournaments_ranks_disable":
		return ""
	}
	return name
}

var (
	capital   = regexp.MustCompile(`[A-Z]`)
	snakeCase = regexp.MustCompile(`\b[a-z]+(_[a-z]+)+\b`)
	luaTerms  = strings.NewReplacer("be table", "be an object", "a table", "an object",
		"got table", "got object", "got thread", "got another type",
		"{items = list}", "{items: list}")
)

// JavaScriptStub returns a function that fails with an explanation, if the JavaScript name belongs
// to a feature that Nakama has and Throng does not.
func JavaScriptStub(name string) (_ Function, ok bool) {
	const longest = 64 // no function of Nakama has a longer name
	if len(name) > longest {
		return Function{}, false
	}
	fail := func(c Call) { c.RaiseError("%s", JavaScriptWhyMissing(name)) }
	return Function{Run: fail}, WhyUnsupported(SnakeCase(name)) != ""
}

// JavaScriptWhyMissing explains why the "nk" object has no working function with the given name. It
// returns "" if there is one.
func JavaScriptWhyMissing(name string) string {
	why := WhyUnsupported(SnakeCase(name))
	if _, exists := JavaScriptFunctions[name]; exists && why == "" {
		return ""
	}
	return "nk." + name + " does not exist: " +
		cmp.Or(why, manual.Page("reference/functions.md")+" lists the functions")
}

// SnakeCase converts a camelCase name to its spelling in Lua.
func SnakeCase(name string) string { return strings.ToLower(capital.ReplaceAllString(name, "_$0")) }

// JavaScriptMessage rewrites the message of an argument error with JavaScript's names for fields
// and types.
func JavaScriptMessage(message string) string {
	return luaTerms.Replace(snakeCase.ReplaceAllStringFunc(message, nakama.CamelCase))
}
