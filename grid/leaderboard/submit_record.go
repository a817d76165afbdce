package leaderboard

import "github.com/thronggrid/throng/grid"

// submitRecordLevel is the feature level from which SubmitRecord and SubmitAttempt are available,
// and from which a submit that changes a record makes it break ties by time again.
const submitRecordLevel = 8

// These operations take a WriteRequest and return the record, but follow the rules of Submit.
var (
	// SubmitRecord submits a score like Submit, and returns the record with its rank. It can also
	// set the owner's names and override the operator. It requires the server key.
	SubmitRecord = grid.Operation[*WriteRequest, WriteReply]{
		Kind: KindSubmitRecord, Name: "board.submit_record", Write: true, ServerOnly: true,
		Since: submitRecordLevel, Decode: DecodeWriteReply}
	// SubmitAttempt submits a score to a tournament by the rules of Submit, so the earlier of two
	// equal scores ranks first. Each accepted score uses one attempt, even if it is no better.
	SubmitAttempt = grid.Operation[*WriteRequest, WriteReply]{
		Kind: KindSubmitAttempt, Name: "tournament.submit", Write: true,
		Since: submitRecordLevel, Decode: DecodeWriteReply}
)

// submitRecord executes SubmitRecord or SubmitAttempt, and appends the WriteReply.
func (b *Boards) submitRecord(
	t *grid.Turn, at *location, r *WriteRequest, out []byte,
) ([]byte, error) {
	old, err := b.admit(at, t.Stamp)
	if err != nil {
		return out, err
	}
	op, sort := at.board.operatorOf(r), at.board.sort
	sent, sentSub := sort.key(r.Score), sort.key(r.Subscore)
	score, sub, err := op.result(old, sent, sentSub)
	if err != nil {
		return out, err
	}
	x := b.writable(b.begin(t, at))
	changed := old == nil || score != old.Score || sub != old.Sub
	if changed {
		b.store(x, at, r, score, sub, t.Stamp, t.Stamp)
	} else {
		b.keepScore(x, at, r)
		isWorse := op == Best && (score != sent || sub != sentSub)
		if r.Metadata != "" && !isWorse {
			b.extraBytes += x.now.setMetadata(&r.Owner, r.Metadata)
		}
	}
	x.emitScore(t, &r.Owner, score, sub, changed)
	return b.appendWritten(t, x, at, out), nil
}

// keepScore updates the names and the used attempts of a record whose score and time stay.
func (b *Boards) keepScore(x *board, at *location, r *WriteRequest) {
	if r.Username != "" && !x.now.isNamed(at.place, r.Names) {
		b.extraBytes += x.now.setNames(at.place, r.Names)
	}
	if x.rules != nil {
		d := *x.now.set.Detail(at.place)
		d.Writes = min(d.Writes+1, AttemptsMax)
		b.extraBytes += x.now.replaceDetail(at.place, d)
	}
}
