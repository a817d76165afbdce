package slot

import "github.com/thronggrid/throng/grid/fault"

// ForgetErrorTexts replaces the text of each stored error, and keeps its code. It migrates a slot
// whose errors may have been worded by different releases.
func (s *Slot) ForgetErrorTexts() {
	t := &s.requests
	for o := t.oldest; o != 0; o = t.at(o - 1).next {
		r := t.writable(o - 1)
		old := *r
		r.kept = nil
		r.head = 0
		r.count = 0
		old.each(func(seq uint64, mark uint32, result []byte) {
			t.bytes -= len(result)
			if len(result) > 0 && fault.Code(result[0]) != fault.OK {
				refusal := fault.New(fault.Code(result[0]), "this request failed before an upgrade")
				result = appendError(nil, refusal)
			}
			t.bytes += len(result)
			r.keep(seq, mark, result)
		})
	}
}
