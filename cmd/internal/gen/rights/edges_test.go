package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strings"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
)

// edge sends requests using one client protocol.
type edge struct {
	name string
	// has reports whether the caller can send the rule's request with this protocol.
	has func(*rule, caller) bool
	ask func(context.Context, *testServer, *fixture, *actor, *rule) (reply string, err error)
}

var edges = []edge{
	{"the binary protocol",
		func(r *rule, _ caller) bool { return r.ask != nil },
		func(_ context.Context, _ *testServer, s *fixture, a *actor, r *rule) (string, error) {
			return a.frames.ask(r.ask, s)
		}},
	{"the Go SDK",
		func(r *rule, _ caller) bool { return r.sdk != "" },
		func(ctx context.Context, _ *testServer, s *fixture, a *actor, r *rule) (string, error) {
			return callSDK(ctx, a.sdk, r.sdk, r.ask.about(s))
		}},
	// The backend does not use this HTTP API. A player can act on another player's data only if the request contains a
	// user id or token.
	{"HTTP",
		func(r *rule, c caller) bool {
			names := strings.Contains(r.http, "{user}") || strings.Contains(r.http, "{token}")
			return r.http != "" && (c == own || c == other && names)
		},
		func(_ context.Context, v *testServer, s *fixture, a *actor, r *rule) (string, error) {
			return v.http("Bearer "+a.token, s.fill(r.http))
		}},
}

// callSDK calls the named Client or Room method. It passes q whole or field by field, depending on the method's
// signature.
func callSDK(
	ctx context.Context, c *client.Client, name string, q grid.Request,
) (string, error) {
	on, request := reflect.ValueOf(c), reflect.ValueOf(q).Elem()
	var fields []reflect.Value
	for _, field := range request.Fields() {
		fields = append(fields, field)
	}
	if request.Type().Field(0).Name == "Key" { // SDK methods take a room name instead of a stream key
		fields[0] = reflect.ValueOf(fmt.Sprintf("%s", fields[0])[1:])
	}
	if method, of := strings.CutPrefix(name, "Room."); of {
		on, name, fields = reflect.ValueOf(c.Room(fields[0].String())), method, fields[1:]
	}
	method := on.MethodByName(name)
	if !method.IsValid() {
		return "", fmt.Errorf("the SDK has no method %s", name)
	}
	args := []reflect.Value{reflect.ValueOf(ctx)}
	for i := 1; i < method.Type().NumIn(); i++ {
		switch in := method.Type().In(i); {
		case in == request.Type():
			args = append(args, request)
		case i <= len(fields) && in == fields[i-1].Type():
			args = append(args, fields[i-1])
		default: // any other parameter holds options, so pass its zero value
			args = append(args, reflect.Zero(in))
		}
	}
	call := method.Call
	if method.Type().IsVariadic() {
		call = method.CallSlice
	}
	out := call(args)
	err, _ := out[len(out)-1].Interface().(error)
	if out[0].Kind() == reflect.Pointer { // do not print a stream handle, because its contents keep changing
		return "", err
	}
	return fmt.Sprintf("%+v", out[0]), err
}

// http sends a Nakama API request, written as "METHOD /path body", and returns the response body or the decoded error.
func (v *testServer) http(authorization, request string) (string, error) {
	method, rest, _ := strings.Cut(request, " ")
	path, body, _ := strings.Cut(rest, " ")
	var headers []string
	if authorization != "" {
		headers = append(headers, "Authorization: "+authorization)
	}
	r, err := program.Caller{Addr: v.addr, KeepAlive: true}.Try(context.Background(), method, path, body, headers...)
	if err != nil || r.Status == http.StatusOK {
		return r.Body, err
	}
	var e struct {
		Code    fault.Code
		Message string
	}
	if err := json.Unmarshal([]byte(r.Body), &e); err != nil || e.Code.HTTP() != r.Status {
		return "", errors.Join(err, fmt.Errorf("status %d, %s", r.Status, r.Body))
	}
	return "", fault.New(e.Code, "%s", e.Message)
}
