package shard

// Slots store the errors of refused commands, to answer retries. Below fixedErrorsLevel, some had
// other texts than today. A replica that loads such an error from a snapshot would therefore differ
// from one that replays its command, so the migration drops the texts on all of them. Data that
// an earlier release has raised is left alone, because its errors expired within minutes of that.
const (
	fixedErrorsLevel  = 4
	forgetErrorsLevel = 8
)

// forgetErrorTexts migrates every slot, including those that are moving. The caller holds mu.
func (m *Machine) forgetErrorTexts() {
	for _, s := range m.slots.all() {
		s.ForgetErrorTexts()
	}
	for _, x := range m.slots.allMoves() {
		if x.out != nil && x.out.held != nil {
			x.out.held.ForgetErrorTexts()
		}
		if x.in != nil && x.in.slot != nil {
			x.in.slot.ForgetErrorTexts()
		}
	}
}
