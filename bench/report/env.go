package report

import (
	"fmt"
	"os"
	"runtime"
	"strings"
)

// Env says where and how a benchmark ran.
type Env struct {
	Machine   string            `json:"machine"` // architecture and processor
	Cores     int               `json:"cores"`
	MemoryMiB int64             `json:"memory_mib"`
	Kernel    string            `json:"kernel"`
	Go        string            `json:"go"`
	Versions  map[string]string `json:"versions"`                 // of the servers that were run
	Flags     map[string]string `json:"flags"`                    // noted by the command
	Stolen    float64           `json:"stolen_percent,omitempty"` // see StolenSince
}

// readEnv describes this machine. What the system does not tell stays empty.
func readEnv() Env {
	e := Env{
		Machine: runtime.GOARCH, Cores: runtime.NumCPU(), Go: runtime.Version(),
		Versions: map[string]string{}, Flags: map[string]string{},
	}
	if cpu, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		if m := modelName(string(cpu)); m != "" {
			e.Machine += ", " + m
		}
	}
	e.readSystem()
	return e
}

// Line is the environment in one line.
func (e Env) Line() string {
	line := fmt.Sprintf("%s, %d cores, %d MiB, %s, %s",
		e.Machine, e.Cores, e.MemoryMiB, e.Kernel, e.Go)
	if e.Stolen >= 1 {
		line += fmt.Sprintf("; its host took %.0f %% of the time away", e.Stolen)
	}
	return line
}

func modelName(cpuinfo string) string {
	for line := range strings.Lines(cpuinfo) {
		name, value, _ := strings.Cut(line, ":")
		if strings.TrimSpace(name) == "model name" {
			return strings.TrimSpace(value)
		}
	}
	return ""
}
