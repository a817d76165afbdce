package sessions

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/wire"
)

func TestResumeWithAnExpiredTokenKeepsTheVariables(t *testing.T) {
	keys, err := credential.ParseKeys(credential.GenerateKeys())
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	tokens, err := credential.New(credential.Options{Keys: keys, Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
	issued, err := tokens.Issue(&grid.Caller{User: grid.ID{1}}, grid.ID{}, map[string]string{"rank": "gold"})
	if err != nil {
		t.Fatal(err)
	}
	now = now.Add(24 * time.Hour)
	s := &Server{options: Options{Tokens: tokens}}
	o := &opening{resume: new(wire.ResumeToken)}
	id, err := o.allowExpired(s.identifyToken(&wire.Hello{Provider: wire.ProviderToken, Credential: issued.Session}))
	if err != nil || o.expired == nil || id.token.vars["rank"] != "gold" {
		t.Errorf("got %+v, %v", id, err)
	}
}
