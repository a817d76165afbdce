package golang

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"path"
	goruntime "runtime"
	"slices"
	"strings"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/script/nk"
)

// logger implements runtime.Logger. It is immutable.
type logger struct {
	log    *slog.Logger
	key    nk.Key // the function that logs, if any
	fields map[string]any
}

func newLogger(log *slog.Logger) *logger { return &logger{log: log} }

func (l *logger) of(k nk.Key) *logger { return &logger{l.log, k, l.fields} }

func (l *logger) Debug(format string, v ...any) { l.write(slog.LevelDebug, format, v) }
func (l *logger) Info(format string, v ...any)  { l.write(slog.LevelInfo, format, v) }
func (l *logger) Warn(format string, v ...any)  { l.write(slog.LevelWarn, format, v) }
func (l *logger) Error(format string, v ...any) { l.write(slog.LevelError, format, v) }

func (l *logger) write(level slog.Level, format string, v []any) {
	ctx := context.Background()
	if !l.log.Enabled(ctx, level) {
		return
	}
	_, file, line, _ := goruntime.Caller(2)
	attributes := []slog.Attr{slog.String("where", fmt.Sprintf("%s:%d", path.Base(file), line))}
	if l.key.Mode != "" {
		name := strings.TrimSpace(l.key.Mode + " " + l.key.Name)
		attributes = append(attributes, slog.String("function", name))
	}
	for _, name := range slices.Sorted(maps.Keys(l.fields)) {
		// Format the value now, because the module may change it while the line is queued.
		attributes = append(attributes, slog.String(name, fmt.Sprintf("%+v", l.fields[name])))
	}
	l.log.LogAttrs(ctx, level, fmt.Sprintf(format, v...), attributes...)
}

func (l *logger) WithField(key string, v any) runtime.Logger {
	return l.WithFields(map[string]any{key: v})
}

func (l *logger) WithFields(fields map[string]any) runtime.Logger {
	all := l.Fields()
	maps.Copy(all, fields)
	return &logger{l.log, l.key, all}
}

func (l *logger) Fields() map[string]any { return maps.Collect(maps.All(l.fields)) }
