package access

import (
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/credential"
)

var keyRoutes = route.List(ListKeys, CreateKey, RevokeKey)

// The routes that manage named API keys.
var (
	ListKeys = route.New(route.Spec{Name: "key.list", Pattern: "GET /admin/keys",
		Doc: "List API keys", Scope: route.StaffManage}, listKeys)
	CreateKey = route.New(route.Spec{Name: "key.create", Pattern: "POST /admin/keys/create",
		Doc: "Create an API key", Scope: route.StaffManage, Changes: true}, createKey)
	RevokeKey = route.New(route.Spec{Name: "key.revoke", Pattern: "POST /admin/keys/revoke",
		Doc: "Revoke an API key", Scope: route.StaffManage, Changes: true}, keys.remove)
)

// APIKey describes a named key, without its secret.
type APIKey struct {
	Name      string        `json:"name"`
	Scopes    []route.Scope `json:"scopes"`
	Created   time.Time     `json:"created"`
	CreatedBy string        `json:"created_by"`
	Expires   time.Time     `json:"expires,omitzero"`
}

type storedKey struct {
	APIKey
	Hash string `json:"hash"`
}

// IdentifyKey sets c.Actor from the secret of a named key.
func IdentifyKey(c *route.Call, secret string) error {
	k, _, err := keys.get(c, nameIn(strings.TrimPrefix(secret, credential.NamedKeyPrefix)))
	if err != nil {
		return err
	}
	if k.Hash != hashOf(secret) || !k.Expires.IsZero() && !now(c).Before(k.Expires) {
		c.Detail("key", nameIn(strings.TrimPrefix(secret, credential.NamedKeyPrefix)))
		return c.Refuse(
			fault.New(fault.Unauthenticated, "this API key is wrong, revoked or expired"))
	}
	c.Actor = route.Actor{Kind: route.ByKey, Name: k.Name, Scopes: k.Scopes}
	return nil
}

// keyGrants lists the scopes that a key can have. With StaffManage it could give itself any other.
var keyGrants = slices.DeleteFunc(slices.Clone(route.Grants),
	func(g route.Grant) bool { return g.Scope == route.StaffManage })

// KeyPage is one page of keys, sorted by name.
type KeyPage struct {
	Keys   []APIKey      `json:"keys"`
	Cursor string        `json:"cursor,omitempty"`
	Scopes []route.Grant `json:"scopes"` // the scopes that a key can have
}

func listKeys(c *route.Call, q *route.Page) (KeyPage, error) {
	all, cursor, err := keys.list(c, q)
	page := KeyPage{Cursor: cursor, Scopes: keyGrants}
	for _, k := range all {
		page.Keys = append(page.Keys, k.APIKey)
	}
	return page, err
}

// CreateKeyRequest describes a new key. Without Expires, it is valid until it is revoked.
type CreateKeyRequest struct {
	Name    string        `json:"name" audit:"target"`
	Scopes  []route.Scope `json:"scopes" audit:"detail"`
	Expires time.Time     `json:"expires,omitzero" audit:"detail"`
}

// CreatedKey is a new key with its secret, which cannot be read again.
type CreatedKey struct {
	APIKey
	Secret string `json:"secret"`
}

func createKey(c *route.Call, q *CreateKeyRequest) (k CreatedKey, err error) {
	for _, s := range q.Scopes {
		if !slices.ContainsFunc(keyGrants, func(g route.Grant) bool { return g.Scope == s }) {
			return k, fault.New(fault.InvalidArgument, "a key cannot have the scope %.32q: "+
				"'throng admin key scopes' lists the valid ones", s)
		}
	}
	switch {
	case len(q.Scopes) == 0:
		return k, fault.New(fault.InvalidArgument, "a key needs at least one scope")
	case !q.Expires.IsZero() && !now(c).Before(q.Expires):
		return k, fault.New(fault.InvalidArgument, "the expiry must be in the future")
	}
	slices.Sort(q.Scopes)
	k.APIKey = APIKey{q.Name, slices.Compact(q.Scopes), now(c), c.Actor.String(), q.Expires}
	k.Secret = credential.NamedKeyPrefix + newSecret(q.Name)
	return k, keys.create(c, q.Name, storedKey{k.APIKey, hashOf(k.Secret)})
}
