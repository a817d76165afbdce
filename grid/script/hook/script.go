package hook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// edge converts requests and replies between a transport's encoding and the JSON-like values that
// scripts see.
type edge interface {
	// show converts an encoded request to the value that a script receives.
	show(c *grid.Caller, request []byte) (any, error)
	// change encodes the modified request that a script returned. The request argument is the
	// original encoding, and shown is the value that the script received.
	change(c *grid.Caller, request []byte, shown, returned any) ([]byte, error)
	// reply converts an encoded reply to the value that a script receives.
	reply(c *grid.Caller, request []byte, shown any, reply []byte) (any, error)
}

// script holds one request's before and after hooks, and the request name to use in logs and
// errors.
type script struct {
	Script
	name string
	log  *slog.Logger
}

// errReturned is sent to the client when a before hook returns an invalid request.
var errReturned = &fault.Error{Code: fault.Internal, Thrown: true,
	Message: "Could not complete runtime Before function."}

func (s *script) hook(e edge) *call.Hook {
	h := &call.Hook{CheckAfter: s.CheckAfter}
	if s.Before != nil {
		h.Before = func(ctx context.Context, c *grid.Caller, request []byte) ([]byte, error) {
			return s.before(ctx, e, c, request)
		}
	}
	if s.After != nil {
		h.After = func(ctx context.Context, c *grid.Caller, request, reply []byte) {
			if err := s.after(ctx, e, c, request, reply); err != nil {
				s.log.Warn("a script failed", "function", "after "+s.name, "error", err)
			}
		}
	}
	return h
}

func (s *script) before(
	ctx context.Context, e edge, c *grid.Caller, request []byte,
) ([]byte, error) {
	shown, err := e.show(c, request)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "%s cannot be read: %v", s.name, err)
	}
	returned, err := s.Before(ctx, c, shown)
	switch {
	case err != nil:
	// These requests have no fields for a hook to change, so ignore the hook's return value.
	case s.name == "GetAccount", s.name == "DeleteAccount":
		return request, nil
	case returned == nil:
		return nil, grid.ErrRefused
	default:
		if request, err = e.change(c, request, shown, returned); err == nil {
			return request, nil
		}
		switch returned.(type) {
		case bool, string, int, int64, float64:
			err = fmt.Errorf("got %.32s; return the request table, or nil to reject the request",
				fmt.Sprint(returned))
		}
	}
	if told, ok := errors.AsType[*fault.Error](err); ok {
		return nil, told
	}
	s.log.Warn("a script failed", "function", "before "+s.name,
		"error", "the hook returned an invalid request: "+err.Error())
	return nil, errReturned
}

func (s *script) after(ctx context.Context, e edge, c *grid.Caller, request, reply []byte) error {
	shown, err := e.show(c, request)
	if err != nil {
		return err
	}
	answer, err := e.reply(c, request, shown, reply)
	if err != nil {
		return err
	}
	return s.After(ctx, c, answer, shown)
}

// named converts the JSON requests of Nakama's transports for hooks.
type named struct {
	*request
	ignored *ignored
}

func (n named) show(_ *grid.Caller, request []byte) (any, error) {
	in := json.NewDecoder(bytes.NewReader(request))
	in.UseNumber()
	var v any
	if err := in.Decode(&v); err != nil {
		return nil, err
	}
	return n.shaped(v)
}

func (n named) change(_ *grid.Caller, _ []byte, shown, returned any) ([]byte, error) {
	t, err := n.shaped(returned)
	if err != nil {
		return nil, err
	}
	dropStages(shown, returned, t, n.ignored)
	var b bytes.Buffer
	out := json.NewEncoder(&b)
	out.SetEscapeHTML(false) // escaping could push the request over the size limit
	err = out.Encode(t)
	return b.Bytes(), err
}

func (named) reply(_ *grid.Caller, _ []byte, _ any, reply []byte) (any, error) {
	t := tree{}
	err := json.Unmarshal(reply, &t)
	return pruned(t), err
}

// viewed converts binary requests that have a Nakama equivalent, so that hooks see Nakama's form.
type viewed struct {
	request *request
	*view
	fields  []field
	ignored *ignored
}

// newViewed derives the conversion of an operation's requests from their struct.
func newViewed(op *grid.Op, v *view, r *request, i *ignored) (viewed, error) {
	t := op.Types.Request.Elem()
	fields, err := fieldsOf(t, r.fields(), v.irregular)
	if err == nil && len(fields) < reflect.New(t).Interface().(grid.Request).Fields() {
		err = fmt.Errorf("%v encodes more elements than its codec tags describe", t)
	}
	return viewed{r, v, fields, i}, err
}

// inside unwraps a realtime message from its envelope. Other requests are returned unchanged.
func (v viewed) inside(shown any) tree {
	if v.request.envelope != "" {
		shown = as[tree](shown)[v.request.envelope]
	}
	return as[tree](shown)
}

func (v viewed) show(c *grid.Caller, request []byte) (any, error) {
	in := pack.NewCursor(request)
	t, err := readFields(v.fields, c, &in)
	if err != nil {
		return nil, err
	}
	if v.request.envelope != "" {
		t = tree{v.request.envelope: t}
	}
	return v.request.shaped(t)
}

func (v viewed) change(c *grid.Caller, request []byte, shown, returned any) ([]byte, error) {
	t, err := v.request.shaped(returned)
	if err != nil {
		return nil, err
	}
	dropStages(shown, returned, t, v.ignored)
	was, now := v.inside(shown), v.inside(t)
	changed, err := changeFields(v.fields, c, request, was, now)
	if err == nil {
		v.checkAdded(c, changed, was, now)
	}
	return changed, err
}

// checkAdded logs the fields that a hook has added, but that the changed request does not have.
func (v viewed) checkAdded(c *grid.Caller, changed []byte, was, now tree) {
	added := addedFields(v.request.fields(), was, now)
	if len(added) == 0 {
		return
	}
	served, err := v.show(c, changed)
	if err != nil {
		return // the operation refuses the request
	}
	for _, path := range addedFields(v.request.fields(), v.inside(served), now) {
		if slices.Contains(added, path) {
			v.ignored.noteField(path)
		}
	}
}

func (v viewed) reply(c *grid.Caller, request []byte, shown any, reply []byte) (any, error) {
	if v.view.reply == nil {
		return tree{}, nil
	}
	in := pack.NewCursor(reply)
	t, err := v.view.reply(&served{c, request, v.inside(shown)}, &in)
	return pruned(t), err
}

// listed converts binary requests that have no Nakama equivalent. Hooks see them as lists of
// fields.
type listed struct{}

func (listed) show(_ *grid.Caller, request []byte) (any, error) {
	if in := pack.NewCursor(request); !in.IsArray() {
		return nil, errPlain
	}
	return plain(request)
}

func (listed) change(_ *grid.Caller, request []byte, _, returned any) ([]byte, error) {
	anything := shape{check: func(v any) (any, error) { return v, nil }}
	if _, err := listOf(anything).check(returned); err != nil {
		return nil, err
	}
	return appendPlain(nil, returned, request)
}

func (listed) reply(_ *grid.Caller, _ []byte, _ any, reply []byte) (any, error) {
	return plain(reply)
}
