package job

import "github.com/thronggrid/throng/grid"

// receiptLevel is the feature level from which AddWithReceipt is available.
const receiptLevel = 8

//codec:generate command
type addWithReceiptCommand struct {
	handler, subject string
	at               int64
	receipt          uint64 // a grid.Kind
}

// AddWithReceipt is like Add, and later sends a command of the given kind to the slot of j.Subject.
// ReadReceipt decodes its body. The receipt is sent once the job has succeeded or an operator has
// discarded it, or at once if no function handles the job. The job must have no Data.
func AddWithReceipt(t *grid.Turn, j Job, receipt grid.Kind) {
	c := addWithReceiptCommand{j.Handler, j.Subject, j.At, uint64(receipt)}
	t.Outbox.Send(home(), kindAddWithReceipt, appendAddWithReceiptCommand(nil, c))
}

// ReadReceipt returns the job that a receipt is for.
func ReadReceipt(body []byte) (Job, error) { return Job{}.Codec().Parse(body) }

func (s *Jobs) enqueueWithReceipt(t *grid.Turn, c addWithReceiptCommand) error {
	if err := checkName(c.subject, subjectBytesMax); err != nil {
		return err
	}
	j := Job{Handler: c.handler, Subject: c.subject, At: c.at}
	w := &waiting{Job: j, receipt: grid.Kind(c.receipt)}
	if s.plan.Handles(j) {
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
