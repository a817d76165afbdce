package job

import "github.com/thronggrid/throng/grid"

// receiptLevel is the feature level from which AddWithReceipt is available.
const receiptLevel = 8

//codec:generate command
type addWithReceiptCommand struct {
	receipt uint64 // a grid.Kind
	job     Job
}

// AddWithReceipt is like Add, and later sends a command of the given kind to the slot of j.Subject.
// ReadReceipt decodes its body. The receipt is sent once the job has succeeded, or at once if no
// function handles the job. A job that fails, or that a full queue drops, never sends one.
func AddWithReceipt(t *grid.Turn, j Job, receipt grid.Kind) {
	body := appendAddWithReceiptCommand(nil, addWithReceiptCommand{uint64(receipt), j})
	t.Outbox.Send(home(), kindAddWithReceipt, body)
}

// ReadReceipt returns the job that a receipt is for.
func ReadReceipt(body []byte) (Job, error) { return Job{}.Codec().Parse(body) }

func (s *Jobs) enqueueWithReceipt(t *grid.Turn, c addWithReceiptCommand) error {
	if err := checkName(c.job.Subject, subjectBytesMax); err != nil {
		return err
	}
	w := &waiting{Job: c.job, receipt: grid.Kind(c.receipt)}
	if s.plan.Handles(c.job) {
		s.admit(w, t.FeatureLevel)
	} else {
		w.sendReceipt(t)
	}
	return nil
}

func (w *waiting) sendReceipt(t *grid.Turn) {
	if w.receipt != 0 {
		t.Outbox.Send(grid.SlotOf(w.Subject), w.receipt, appendJob(nil, w.Job))
	}
}
