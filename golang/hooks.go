package golang

import (
	"bytes"
	"cmp"
	"database/sql"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/heroiclabs/nakama-common/rtapi"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/nk"
)

// The adapters in this file connect a hook to package hook, which presents requests and replies as
// JSON-like values. hooks_gen.go picks the adapter for each API call.

// toMessage converts a request or reply to its type in nakama-common.
func toMessage[M any](tree any) (*M, error) {
	m := new(M)
	text, err := json.Marshal(tree)
	if err == nil && tree != nil {
		err = protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(text,
			any(m).(proto.Message))
	}
	return m, err
}

func toTree(m proto.Message) (tree any, _ error) {
	text, err := gonk.JSON(m)
	if err != nil {
		return nil, err
	}
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	err = in.Decode(&tree)
	return tree, err
}

func before[Q any](
	i *initializer, name string, fn func(Context, Logger, *sql.DB, Nakama, *Q) (*Q, error),
) error {
	return i.register(nk.Before, strings.ToLower(name), fn, func(c *call) (any, error) {
		q, err := toMessage[Q](c.Args[0])
		if err == nil {
			q, err = fn(c.ctx, c.log, c.db, c.nk, q)
		}
		if err != nil || q == nil { // nil rejects the request
			return nil, err
		}
		return toTree(any(q).(proto.Message))
	})
}

type emptyFunc = func(Context, Logger, *sql.DB, Nakama) error

func beforeEmpty(i *initializer, name string, fn emptyFunc) error {
	return i.register(nk.Before, strings.ToLower(name), fn,
		func(c *call) (any, error) { return c.Args[0], fn(c.ctx, c.log, c.db, c.nk) })
}

func afterEmpty(i *initializer, name string, fn emptyFunc) error {
	return i.register(nk.After, strings.ToLower(name), fn,
		func(c *call) (any, error) { return nil, fn(c.ctx, c.log, c.db, c.nk) })
}

type oneFunc[M any] = func(Context, Logger, *sql.DB, Nakama, *M) error

func afterReply[R any](i *initializer, name string, fn oneFunc[R]) error {
	return afterOne(i, name, 0, fn)
}

func afterRequest[Q any](i *initializer, name string, fn oneFunc[Q]) error {
	return afterOne(i, name, 1, fn)
}

func afterOne[M any](i *initializer, name string, arg int, fn oneFunc[M]) error {
	return i.register(nk.After, strings.ToLower(name), fn, func(c *call) (any, error) {
		m, err := toMessage[M](c.Args[arg])
		if err != nil {
			return nil, err
		}
		return nil, fn(c.ctx, c.log, c.db, c.nk, m)
	})
}

func afterBoth[R, Q any](
	i *initializer, name string, fn func(Context, Logger, *sql.DB, Nakama, *R, *Q) error,
) error {
	return i.register(nk.After, strings.ToLower(name), fn, func(c *call) (any, error) {
		reply, err := toMessage[R](c.Args[0])
		request, failed := toMessage[Q](c.Args[1])
		if err = cmp.Or(err, failed); err != nil {
			return nil, err
		}
		return nil, fn(c.ctx, c.log, c.db, c.nk, reply, request)
	})
}

// checkMessage returns an error unless the named realtime message can have hooks. Nakama accepts
// any name, so a misspelt one leaves the message unguarded.
func checkMessage(name string) error {
	if is, _ := hook.Realtime(name); !is {
		return fmt.Errorf("cannot register a realtime hook for %s, because it would never run: "+
			"use one of %s", name, strings.Join(hook.Messages(), ", "))
	}
	return nil
}

func (i *initializer) RegisterBeforeRt(
	name string, fn func(Context, Logger, *sql.DB, Nakama, *rtapi.Envelope) (*rtapi.Envelope,
		error),
) error {
	if err := checkMessage(name); err != nil {
		return err
	}
	return before(i, name, fn)
}

func (i *initializer) RegisterAfterRt(
	name string, fn func(Context, Logger, *sql.DB, Nakama, *rtapi.Envelope, *rtapi.Envelope) error,
) error {
	if err := checkMessage(name); err != nil {
		return err
	}
	return afterBoth(i, name, fn)
}
