package game

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// Node is the client address of a node, and its server key.
type Node struct{ Addr, Key string }

// Reply is the JSON reply to an operation.
type Reply = map[string]any

// Do runs a call of the form "operation {json}" and returns the reply. An error fails the test.
func (n Node) Do(t testing.TB, call string) Reply {
	t.Helper()
	reply, err := n.Try(call)
	program.Must(t, err)
	return reply
}

// Try is like Do, but returns the error.
func (n Node) Try(call string) (Reply, error) {
	name, body, _ := strings.Cut(call, " ")
	return n.post("/v2/op/"+name, n.Key, body)
}

// await repeats a read until the callback accepts the reply. Retries are needed because indexes,
// lists and matches are updated in the background.
func (n Node) await(t testing.TB, call string, want any, right func(Reply) bool) (reply Reply) {
	t.Helper()
	program.Await(t, call+" has the right reply", func() (err error) {
		reply, err = n.Try(call)
		if err != nil || !right(reply) {
			return fmt.Errorf("got %v, %v\nwant %v", reply, err, want)
		}
		return nil
	})
	return reply
}

// AwaitReplies repeats each read call until it gets the given reply. It ignores additional fields.
func (n Node) AwaitReplies(t testing.TB, replies map[string]Reply) {
	t.Helper()
	for call, want := range replies {
		n.await(t, call, want, func(r Reply) bool { return includes(r, want) })
	}
}

// AwaitText repeats a read call until its reply contains the text.
func (n Node) AwaitText(t testing.TB, call, text string) Reply {
	t.Helper()
	return n.await(t, call, text, func(r Reply) bool { return strings.Contains(fmt.Sprint(r), text) })
}

// Login logs a player in, creating the account if necessary.
func (n Node) Login(name string) error {
	_, err := n.post("/v2/account/authenticate/custom?username="+name, "", `{"id":"`+name+`"}`)
	return err
}

// post sends the token, or the API key if the token is empty.
func (n Node) post(path, token, body string) (reply Reply, err error) {
	text, err := program.API(n.Addr, token).Call(context.Background(), "POST", path, body)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal([]byte(text), &reply)
	return reply, err
}
