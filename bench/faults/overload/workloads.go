package overload

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

// request identifies one request of a workload.
type request struct {
	player int
	serial int64 // unique within the run
}

// traceable reports whether the request, if executed, leaves a side effect that identifies it, such
// as a new account. Every fourth request does so, whatever the workload.
func (q request) traceable() bool { return q.serial%4 == 0 }

// workload is one kind of request with which the server is overloaded.
type workload struct {
	name string
	send func(context.Context, request) error
	// applied reports whether the server executed a request, by looking for its side effect. It
	// works only if the request has a side effect of its own (see request.traceable).
	applied func(context.Context, request) (bool, error)
}

// failure is an HTTP response with a status other than 200.
type failure struct {
	status     int
	retryAfter bool
	body       string
}

func (f failure) Error() string { return fmt.Sprintf("status %d: %.200s", f.status, f.body) }

func statusOf(err error) int {
	f, _ := err.(failure)
	return f.status
}

// call sends an HTTP request for a player and returns the response's body.
func (b *bench) call(ctx context.Context, by int, method, path, body string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, method, "http://"+b.Server.Addr+"/v2/"+path,
		strings.NewReader(body))
	if err != nil {
		return "", err
	}
	if strings.HasPrefix(path, "account/authenticate/") {
		r.SetBasicAuth(player.APIKey, "")
		r.Header.Set("X-Forwarded-For", "198.51.100."+strconv.Itoa(by))
	} else {
		r.Header.Set("Authorization", "Bearer "+b.tokens[by])
	}
	a, err := b.web.Do(r)
	if err != nil {
		return "", err
	}
	defer a.Body.Close()
	text, err := io.ReadAll(a.Body)
	if err == nil && a.StatusCode != http.StatusOK {
		err = failure{a.StatusCode, a.Header.Get("Retry-After") != "", string(text)}
	}
	return string(text), err
}

// saves returns a workload in which each request writes a new storage object of 2 KiB.
func (b *bench) saves() workload {
	data := strings.Repeat("x", 2<<10)
	return workload{name: "saves",
		send: func(ctx context.Context, q request) error {
			_, err := b.call(ctx, q.player, "PUT", "storage", fmt.Sprintf(
				`{"objects":[{"collection":"saves","key":"%d","value":"{\"data\":\"%s\"}"}]}`,
				q.serial, data))
			return err
		},
		applied: func(ctx context.Context, q request) (bool, error) {
			user := grid.UserID(wire.ProviderCustom, fmt.Sprintf("%s-%06d", name, q.player))
			found, err := b.call(ctx, q.player, "POST", "storage", fmt.Sprintf(
				`{"object_ids":[{"collection":"saves","key":"%d","user_id":"%v"}]}`,
				q.serial, user))
			return strings.Contains(found, data), err
		}}
}

// passwords returns a workload of password logins. Every fourth request registers a new account.
// The others are spread over the existing accounts, so that none reaches its login attempt limit.
func (b *bench) passwords() workload {
	var mu sync.Mutex
	var accounts []int64
	login := func(ctx context.Context, by int, account int64, create bool) error {
		_, err := b.call(ctx, by, "POST", fmt.Sprint("account/authenticate/email?create=", create),
			fmt.Sprintf(`{"email":"player-%d@example.com","password":"correct horse"}`, account))
		return err
	}
	return workload{name: "password logins",
		send: func(ctx context.Context, q request) error {
			account := q.serial
			mu.Lock()
			if !q.traceable() && len(accounts) > 0 {
				account = accounts[q.serial%int64(len(accounts))]
			}
			mu.Unlock()
			err := login(ctx, q.player, account, account == q.serial)
			if err == nil && account == q.serial {
				mu.Lock()
				defer mu.Unlock()
				accounts = append(accounts, account)
			}
			return err
		},
		applied: func(ctx context.Context, q request) (bool, error) {
			err := login(ctx, q.player, q.serial, false)
			if statusOf(err) == http.StatusNotFound {
				return false, nil
			}
			return true, err
		}}
}

// purchases returns a workload of calls to a Lua function, which waits for the simulated shop.
func (b *bench) purchases() workload {
	return workload{name: "waiting function",
		send: func(ctx context.Context, q request) error {
			_, err := b.call(ctx, q.player, "POST", "rpc/buy?unwrap", fmt.Sprint(q.serial))
			return err
		},
		applied: func(_ context.Context, q request) (bool, error) {
			_, seen := b.shop.seen.Load(fmt.Sprint(q.serial))
			return seen, nil
		}}
}
