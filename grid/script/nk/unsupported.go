package nk

import (
	"cmp"
	"strings"
)

// socialProviders maps the providers in function names to their display names.
var socialProviders = map[string]string{"apple": "Apple", "facebook": "Facebook",
	"facebook_instant_game": "Facebook Instant Game", "google": "Google", "steam": "Steam",
	"game_center": "Game Center"}

// socialFunctions returns the social login functions, which fail as they do on a Nakama server
// where the provider is not configured.
func socialFunctions() (all []Function) {
	for provider, display := range socialProviders {
		fail := func(c Call) { c.RaiseError("%s authentication is not configured.", display) }
		linked := strings.Replace(provider, "game_center", "gamecenter", 1)
		all = append(all, Function{"authenticate_" + provider, fail},
			Function{"link_" + linked, fail}, Function{"unlink_" + linked, fail})
	}
	return all
}

// Unsupported reports whether a name belongs to a feature that Nakama has and Throng does not.
func Unsupported(name string) bool { return missingFeature(name) != "" }

// WhyMissing is the message for a call to a function that does not exist or is unsupported.
func WhyMissing(name string) string {
	return "nakama." + name + " does not exist: " +
		cmp.Or(missingFeature(name), "docs/reference/lua.md lists the functions")
}

func missingFeature(name string) string {
	switch verb, rest, _ := strings.Cut(name, "_"); verb {
	case "purchase", "purchases", "subscription", "subscriptions":
		return "Throng does not validate or store purchases"
	case "authenticate", "link", "unlink":
		if socialProviders[rest] != "" || rest == "gamecenter" {
			return "Throng does not support social login"
		}
	}
	if name == "get_satori" {
		return "Throng does not connect to Satori"
	}
	return ""
}
