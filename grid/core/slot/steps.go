package slot

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// kindForgetSteps drops the results of the clients in a clientList, whose steps have ended.
	kindForgetSteps grid.Kind = 0x0082
	// kindStepIDs takes a stepIDsQuery, and lists the clients in the slot's table for steps.
	kindStepIDs grid.Kind = 0x0091
	// kindUnendedSteps lists the steps whose histories the slot stores.
	kindUnendedSteps grid.Kind = 0x0092

	// stepIDsPage is how many clients a reply to kindStepIDs or a kindForgetSteps has at most.
	stepIDsPage = 2048
)

var errStepsFull = &fault.Error{Code: fault.ResourceExhausted, Retry: time.Second,
	Message: "too many unfinished jobs and callbacks have changed this slot; nothing was changed"}

// stepStates lists the features that store histories, as indexes in features.All.
var stepStates = placesOf[grid.StepState]()

//codec:generate command
type clientList struct{ clients []grid.ID }

//codec:generate command
type stepIDsQuery struct{ skip uint64 }

func (s *Slot) stepIDs(q stepIDsQuery) (page clientList, _ error) {
	t := &s.steps
	for o := t.oldest; o != 0 && len(page.clients) < stepIDsPage; o = t.at(o - 1).next {
		if q.skip > 0 {
			q.skip--
			continue
		}
		page.clients = append(page.clients, t.at(o-1).client)
	}
	return page, nil
}

func (s *Slot) unendedSteps(struct{}) (all clientList, _ error) {
	for _, i := range stepStates {
		all.clients = append(all.clients, s.at(i).(grid.StepState).Steps()...)
	}
	return all, nil
}

// forgetSteps treats the clients as evicted now, because an attempt by a node that has lost the
// step may still be on its way.
func (s *Slot) forgetSteps(_ *grid.Turn, ended clientList) error {
	t := &s.steps
	for _, client := range ended.clients {
		o, found := t.index[client]
		if !found {
			continue
		}
		r := *t.at(o)
		r.used = s.stamp
		t.evicted.add(&r, t.life())
		t.remove(o)
	}
	t.expire(s.stamp, 0) // releases the memory
	return nil
}

// remember applies call.KindRemember. The request table stores the reply, as for any command.
func (*Slot) remember(_ *grid.Turn, r call.Remembered) (call.Remembered, error) { return r, nil }

func (s *Slot) succeeded(q call.RequestQuery) (call.BoolReply, error) {
	t := s.tableOf(&grid.RequestID{Client: q.Client, Life: grid.OfStep}, lastingLevel)
	o, found := t.index[q.Client]
	if !found {
		return call.BoolReply{}, nil
	}
	_, result := t.at(o).result(q.Seq)
	return call.BoolReply{Yes: len(result) > 0 && fault.Code(result[0]) == fault.OK}, nil
}
