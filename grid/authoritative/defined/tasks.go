package defined

import "cmp"

// Task has the server run one of the game's tasks, once the current state has been saved. The data
// is JSON.
func (m *Match) Task(name string, data []byte) error {
	if m.ignoresChanges() {
		return nil
	}
	if err := m.room.Check(); err != nil {
		return err
	}
	return m.host.AddTask(name, cmp.Or(string(data), "null"))
}
