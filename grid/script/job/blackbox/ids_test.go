package job_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
)

// The stores keep the request ids of a job that nobody runs, and drop them once it has ended.
func TestRequestIDsLastAsLongAsTheirJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shards := slottest.New()
		shards.SetTime(time.Now().UnixMicro())
		calls := shards.Client()
		running, stop := context.WithCancel(t.Context())
		defer stop()
		services := grid.Services{Calls: calls, Records: shards.Records(), Clock: clock.Real(),
			Leads: func(grid.Slot) bool { return true }}
		go slot.StepIDsTask(&services, slog.New(slog.DiscardHandler)).Run(running, 0)

		slottest.Must(t, (&job.Plan{Version: 1, Handlers: []string{job.BoardReset}}).Set(running, calls))
		slottest.Must(t, job.Enqueue(running, calls, job.Job{Handler: job.BoardReset, Subject: "b"}))
		run := func(result error) {
			runner := job.Runner{Calls: calls, Clock: clock.Real()}
			_, err := runner.RunNext(running, 1, func(ctx context.Context, _ job.Job) error {
				return errors.Join(writeToBothStores(ctx, calls), result)
			})
			if !errors.Is(err, result) {
				t.Fatal(err)
			}
		}
		wantAfterAWhile := func(want int) {
			t.Helper()
			time.Sleep(31 * time.Minute)
			shards.SetTime(time.Now().UnixMicro())
			if inSlot, inTables := storedIDs(t, shards); inSlot != want || inTables != 2*want {
				t.Errorf("the slot has %d ids, and the tables %d rows; want %d and twice that", inSlot, inTables, want)
			}
		}
		run(job.ErrInterrupted)
		wantAfterAWhile(1)
		run(nil)
		wantAfterAWhile(0)
	})
}

// Each page of a slot's ids is dropped in one round.
func TestManyEndedStepsAreForgotten(t *testing.T) {
	const steps = 5000
	shards := slottest.New()
	calls := shards.Client()
	for i := range steps {
		id := grid.RequestID{Client: grid.ID{byte(i), byte(i >> 8)}, Seq: 1, Low: 1, Life: grid.OfStep}
		_, err := calls.Command(call.WithID(t.Context(), id), writtenSlot, call.KindRemember, emptyValue())
		slottest.Must(t, err)
	}
	for _, want := range []int{steps, 0} {
		if dropped, err := slot.ForgetEndedSteps(t.Context(), calls, nil); dropped != want || err != nil {
			t.Errorf("%d ids were dropped, want %d: %v", dropped, want, err)
		}
	}
}

// A round that has not searched the record tables cannot know whether such a step has ended.
func TestRecordStepsNeedTheTables(t *testing.T) {
	shards := slottest.New()
	calls := shards.Client()
	id := grid.RequestID{Client: grid.RecordStep(grid.ID{}), Seq: 1, Low: 1, Life: grid.OfStep}
	_, err := call.Remember(t.Context(), calls, id.Part(0), nil)
	slottest.Must(t, err)
	for want, records := range []record.Store{nil, shards.Records()} {
		if dropped, err := slot.ForgetEndedSteps(t.Context(), calls, records); dropped != want || err != nil {
			t.Errorf("%d ids were dropped, want %d: %v", dropped, want, err)
		}
	}
}

const writtenSlot = 7

func emptyValue() []byte { return call.Remembered{}.Codec().Append(nil, call.Remembered{}) }

func writeToBothStores(ctx context.Context, plain grid.Calls) error {
	calls := job.WithHistory(plain)
	if _, err := calls.Command(ctx, writtenSlot, call.KindRemember, emptyValue()); err != nil {
		return err
	}
	_, err := call.Do(ctx, calls, grid.Caller{Server: true}, wallet.Update,
		&wallet.UpdateRequest{Changes: []wallet.Change{{User: grid.ID{1}, Amounts: wallet.Amounts{"coins": 1}}}})
	return err
}

func storedIDs(t *testing.T, shards *slottest.Shards) (inSlot, inTables int) {
	shards.Apply(&slot.Command{Slot: writtenSlot, Kind: slot.KindDue, Body: slot.AppendDue(nil)})
	shards.EachUsed(func(n grid.Slot, s *slot.Slot) {
		if n == writtenSlot {
			inSlot = int(s.Sizes().Requests.Count)
		}
	})
	slottest.Must(t, shards.Records().View(t.Context(), func(from record.Reader) error {
		for _, table := range commit.Tables {
			page, err := from.Scan(table, record.Range{Limit: record.RowsMax})
			if err != nil {
				return err
			}
			inTables += len(page.Rows)
		}
		return nil
	}))
	return inSlot, inTables
}
