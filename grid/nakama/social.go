package nakama

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
)

// socialStubs reject social logins with the errors that an unconfigured Nakama server returns.
var socialStubs = slices.Concat(
	socialStub("Apple", false), socialStub("Steam", false),
	socialStub("Facebook", true), socialStub("Google", true),
)

type socialCredential struct {
	Token string `json:"token" pb:"1"`
}

// socialStub returns login and link methods for a social provider, which always fail. needsToken is
// set if Nakama reports a missing token before it reports that the provider is not configured.
func socialStub(provider string, needsToken bool) []Method {
	handler := Handle(func(_ *Call, q *socialCredential) (Empty, error) {
		if needsToken && q.Token == "" {
			return Empty{}, invalid("%s access token is required.", provider)
		}
		return Empty{}, fault.New(fault.FailedPrecondition,
			"%s authentication is not configured.", provider)
	})
	name, body := strings.ToLower(provider), ""
	if needsToken {
		body = "*"
	}
	return []Method{
		{Name: "Authenticate" + provider, Route: "POST /v2/account/authenticate/" + name,
			Body: body, Login: true, Stub: true, Handler: handler},
		{Name: "Link" + provider, Route: "POST /v2/account/link/" + name,
			Body: body, Stub: true, Handler: handler},
	}
}
