package process

import (
	"errors"
	"fmt"
	"math"
	"os"
	"runtime"
	"strings"
	"time"
)

// CPU returns the user and system CPU time that the process has used.
func (p *Process) CPU() (time.Duration, error) { return cpu(p.PID()) }

// SelfCPU returns this process's CPU time, or 0 if it is unavailable.
func SelfCPU() time.Duration {
	d, _ := cpu(os.Getpid())
	return d
}

// Memory is a process's memory use, in bytes.
type Memory struct {
	RSS  int64 // current resident set size
	Peak int64 // highest RSS since the start or the last ResetPeak
}

// Memory returns the process's current memory use.
func (p *Process) Memory() (Memory, error) {
	if runtime.GOOS != "linux" {
		return Memory{}, errors.New("memory use can only be measured on Linux")
	}
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID()))
	if err != nil {
		return Memory{}, fmt.Errorf("read the memory of process %d: %w", p.PID(), err)
	}
	return parseStatus(string(b))
}

// ResetPeak resets the process's peak RSS, which Memory reports.
func (p *Process) ResetPeak() error {
	const peak = "5"
	err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", p.PID()), []byte(peak), 0)
	if err != nil {
		return fmt.Errorf("reset the peak memory of process %d: %w", p.PID(), err)
	}
	return nil
}

func parseStatus(s string) (Memory, error) {
	var m Memory
	for name, field := range map[string]*int64{"VmRSS:": &m.RSS, "VmHWM:": &m.Peak} {
		_, value, found := strings.Cut(s, name)
		if _, err := fmt.Sscanf(value, "%d kB", field); found && err != nil {
			return Memory{}, fmt.Errorf("read /proc/PID/status: %s %w", name, err)
		}
		*field <<= 10
	}
	if m.RSS == 0 {
		return Memory{}, errors.New("read /proc/PID/status: no VmRSS, so the process has ended")
	}
	return m, nil
}

// Meter measures the CPU time used by this process and by some child processes since NewMeter.
type Meter struct {
	children  []*Process
	then, own time.Duration
}

// NewMeter starts measuring CPU time. A nil child stands for an external server, which cannot be
// measured.
func NewMeter(children ...*Process) Meter {
	m := Meter{children: children, own: SelfCPU()}
	m.then, _ = m.used() // if CPU time is unreadable, PerOp returns NaN
	return m
}

func (m *Meter) used() (sum time.Duration, known bool) {
	for _, child := range m.children {
		if child == nil {
			return 0, false
		}
		used, err := child.CPU()
		if err != nil {
			return 0, false
		}
		sum += used
	}
	return sum, true
}

// PerOp returns the children's CPU time in µs divided by n, or NaN if a child is nil or has exited.
func (m *Meter) PerOp(n int64) float64 {
	now, known := m.used()
	if !known {
		return math.NaN()
	}
	return micros(now-m.then) / float64(n)
}

// OwnPerOp returns this process's CPU time in µs divided by n.
func (m *Meter) OwnPerOp(n int64) float64 { return micros(SelfCPU()-m.own) / float64(n) }

func micros(d time.Duration) float64 { return d.Seconds() * 1e6 }
