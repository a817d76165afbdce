package purchase

import (
	"context"
	"crypto/subtle"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// replyTime is how long the reply to a stored notification waits for its callbacks. By default,
// Pub/Sub sends a message again after ten seconds.
const replyTime = 5 * time.Second

// Callbacks returns the game's callback for a kind of notification, or nil if it has none.
type Callbacks func(store purchase.Store, subscription bool) purchase.Callback

// Connect gives access to the cluster's tables and to the game. Call it before serving requests.
func (s *Stores) Connect(b *purchase.Backlog, callbacks Callbacks) {
	s.backlog, s.callbacks = b, callbacks
}

var errNotPubSub = purchase.Refusal("It must be a Pub/Sub message: turn off payload unwrapping.")

var errNoDatabase = purchase.Unavailable("the cluster has no database")

// Notifications returns the handler for Nakama's notification paths. It answers 200 once a
// notification is stored, and 500 if the store should retry. An invalid notification gets 400 if
// it claims to be from Apple, but 200 from Google, because Pub/Sub repeats any other status.
func (s *Stores) Notifications() http.Handler {
	mux := http.NewServeMux()
	for _, store := range []purchase.Store{purchase.Apple, purchase.Google} {
		serve := func(w http.ResponseWriter, r *http.Request) {
			x := s.session(store, purchase.Credentials{})
			if !x.hasEndpoint(r.PathValue("id")) {
				http.NotFound(w, r)
				return
			}
			err := x.receive(r)
			s.count(store, func(x *Stats) { x.Notifications.add(err) })
			if fault.CodeOf(err) == fault.Unavailable {
				s.warn(store, "a store's notification failed, and the store will retry it", err)
				http.Error(w, "Retry later.", http.StatusInternalServerError)
			} else if err != nil {
				s.warn(store, "refused a store's notification", err)
				status := http.StatusBadRequest
				if store == purchase.Google && err != errNotPubSub {
					status = http.StatusOK
				}
				http.Error(w, fault.Of(err).Message, status)
			}
		}
		mux.HandleFunc("POST /v2/console/"+store.String()+"/notifications/{id...}", serve)
		mux.HandleFunc("POST /v2/console/"+store.String()+"/subscriptions/{id...}", serve)
	}
	mux.HandleFunc("POST /v2/console/{provider}/notifications/{id...}", s.serveProvider)
	return mux
}

func (s session) hasEndpoint(id string) bool {
	ids := s.AppleNotificationIDs
	if s.store == purchase.Google {
		ids = s.GoogleNotificationIDs
	}
	return s.configured() && slices.ContainsFunc(ids, func(want string) bool {
		return subtle.ConstantTimeCompare([]byte(id), []byte(want)) == 1
	})
}

// A message is a store's notification, checked as far as possible without asking the store.
type message struct {
	id      string // the same for duplicates
	confirm func(context.Context) (report, error)
}

// A report is the verified content of a message.
type report struct {
	notifications []purchase.Notification
	// pending is a purchase that Google wants acknowledged, and buyer is the player that it names.
	pending *purchase.Acknowledgement
	buyer   grid.ID
}

// parse returns nil for a message that changes nothing.
func (s session) parse(body string) (*message, error) {
	if s.store == purchase.Apple {
		return s.appleMessage([]byte(body))
	}
	return s.googleMessage([]byte(body))
}

func readMessage(r *http.Request) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(r.Body, purchase.ResponseBytesMax+1))
	if err != nil {
		return nil, purchase.Unavailable("the body is incomplete")
	}
	if len(body) > purchase.ResponseBytesMax {
		return nil, fault.New(fault.InvalidArgument, "The body is too large.")
	}
	return body, nil
}

func (s session) receive(r *http.Request) error {
	body, err := readMessage(r)
	if err != nil {
		return err
	}
	m, err := s.parse(string(body))
	if err != nil || m == nil {
		return err
	}
	if !s.backlog.Queues() {
		return errNoDatabase
	}
	// Do not use the request's context: the work should finish even if the store disconnects.
	ctx, cancel := context.WithTimeout(s.closed, taskTime)
	defer cancel()
	subject := grid.UserID(s.store.String()+" message", m.id)
	if err := s.backlog.Accept(ctx, subject, s.store, string(body)); err != nil {
		return retryable(err)
	}
	s.startAndWait(ctx, subject, replyTime)
	return nil
}

// retryable makes an error UNAVAILABLE, because it is not the fault of a receipt or message.
func retryable(err error) error {
	if err == nil {
		return nil
	}
	return purchase.Unavailable("%v", err)
}

// process verifies and records a message, and returns the subjects whose callbacks it has queued.
// Only an UNAVAILABLE error is worth a retry.
func (s session) process(ctx context.Context, body string) (subjects []grid.ID, _ error) {
	m, err := s.parse(body)
	if err != nil || m == nil {
		return nil, retryable(err) // the node that accepted it may have a newer configuration
	}
	r, err := m.confirm(ctx)
	if err != nil {
		return nil, err
	}
	owned := false
	for _, n := range r.notifications {
		p := &n.Purchase
		p.Response, p.Notification = "", body
		if err := checkPurchase(p); err != nil {
			return subjects, err
		}
		allowed, err := s.allowsNotification(ctx, p)
		if allowed {
			p, err = s.backlog.Notify(ctx, n)
			if p != nil {
				subjects = append(subjects, p.Subject())
			}
		}
		if err != nil {
			return subjects, retryable(err)
		}
		owned = owned || allowed && p.User != grid.ID{}
	}
	return subjects, retryable(s.acknowledgeNotified(ctx, r, owned))
}

// allowsNotification reports whether the purchase's environment is allowed for the player that the
// store names, or else for the recorded owner. A subscription without an owner may yet be validated
// by a player in iap_sandbox, so it is allowed, but p.User is cleared.
func (s session) allowsNotification(ctx context.Context, p *purchase.Purchase) (bool, error) {
	if s.allows(p, p.User) {
		return true, nil
	}
	id, _ := purchase.SplitItemID(p.Transaction)
	stored, err := s.backlog.Items(ctx, p.Subscription, id)
	unrelated := func(row purchase.Purchase) bool { return !row.SameOrder(p) }
	stored = slices.DeleteFunc(stored, unrelated)
	p.User = grid.ID{}
	if len(stored) > 0 {
		p.User = stored[0].User
	}
	unowned := p.Subscription && p.User == grid.ID{} && len(s.Sandbox) > 0
	return err == nil && (unowned || s.allows(p, p.User)), err
}

// warnUnknown logs an event that is missing from the tables in lifecycle.go.
func (s session) warnUnknown(event any) {
	s.warn(s.store, "a store's notification has an unknown type, and runs no callback",
		fmt.Errorf("type %v", event))
}
