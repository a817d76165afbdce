package purchase

import (
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// deliveries holds a row for each store notification that is being handled, is queued or has
// been handled. Backlog.Throttle also keeps its times here.
var deliveries = &record.Table{
	Name:    "iap_deliveries",
	Key:     []record.Column{{Name: "id", Type: record.TypeUUID}},
	Columns: []record.Column{{Name: "locked_until", Type: record.TypeInt}},
}

const (
	lockTime = time.Minute   // how long a notification stays locked if its node dies
	forever  = math.MaxInt64 // the locked_until value of a handled notification
)

// Step is a stage in the handling of a store's notification.
type Step uint8

// The steps. Begin fails with ALREADY_EXISTS after Done, and with UNAVAILABLE while another caller
// is handling the notification.
const (
	Begin Step = iota
	Done
	Failed
)

// Words returns the names of the steps, indexed by value.
func (Step) Words() []string { return []string{"begin", "done", "failed"} }

// DeliverRequest records the progress of a store's notification, so that duplicates are ignored.
//
//codec:generate request command read=.read
type DeliverRequest struct {
	Notification grid.ID
	Step         Step
}

func (r *DeliverRequest) validate() error {
	if r.Step > Failed {
		return invalid("unknown step %d: use 0 (begin), 1 (done) or 2 (failed)", r.Step)
	}
	return nil
}

func deliverReads(r DeliverRequest, want func(*record.Table, ...record.Value)) {
	want(deliveries, record.UUID(r.Notification))
}

func commitDeliver(tx record.Tx, now int64, r DeliverRequest) (struct{}, error) {
	return struct{}{}, deliver(tx, now, r.Notification, r.Step)
}

func deliver(tx record.Tx, now int64, id grid.ID, step Step) error {
	switch until, err := getNumber(tx, deliveries, id); {
	case err != nil:
		return err
	case until == forever:
		return fault.New(fault.AlreadyExists, "the notification has already been handled")
	case until > now && step == Begin:
		return Unavailable("the notification is being handled")
	}
	until := [...]int64{Begin: now + lockTime.Microseconds(), Done: forever, Failed: 0}[step]
	return putNumber(tx, deliveries, id, until)
}
