//go:build nakama149

package golang

import (
	"database/sql"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/thronggrid/throng/grid/script/nk"
)

// Since 1.49, the requests that link Apple and Google have their credential in the field "account".
// Other hooks still get it at the top, so these adapters move it.

func toWrapped[Q any](request any) (*Q, error) {
	fields, _ := request.(map[string]any)
	return toMessage[Q](map[string]any{"account": fields, "import_email": fields["import_email"]})
}

func fromWrapped(m proto.Message) (any, error) {
	tree, err := toTree(m)
	wrapped, _ := tree.(map[string]any)
	account, _ := wrapped["account"].(map[string]any)
	return map[string]any{"token": account["token"], "vars": account["vars"],
		"import_email": wrapped["import_email"]}, err
}

func beforeWrapped[Q any](
	i *initializer, name string, fn func(Context, Logger, *sql.DB, Nakama, *Q) (*Q, error),
) error {
	return i.register(nk.Before, strings.ToLower(name), fn, func(c *call) (any, error) {
		q, err := toWrapped[Q](c.Args[0])
		if err == nil {
			q, err = fn(c.ctx, c.log, c.db, c.nk, q)
		}
		if err != nil || q == nil { // nil rejects the request
			return nil, err
		}
		return fromWrapped(any(q).(proto.Message))
	})
}

func afterWrapped[Q any](i *initializer, name string, fn oneFunc[Q]) error {
	return i.register(nk.After, strings.ToLower(name), fn, func(c *call) (any, error) {
		q, err := toWrapped[Q](c.Args[1])
		if err != nil {
			return nil, err
		}
		return nil, fn(c.ctx, c.log, c.db, c.nk, q)
	})
}
