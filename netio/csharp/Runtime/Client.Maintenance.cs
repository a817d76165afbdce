#nullable enable
using System;

namespace Throng
{
    /// <summary>The operator's announcement that the game closes.</summary>
    public sealed class MaintenanceNotice
    {
        public string Message { get; internal set; } = "";
        /// <summary>When players are disconnected. It is null if the client has missed the announcement.</summary>
        public DateTimeOffset? Starts { get; internal set; }
        /// <summary>The expected end, if one is known.</summary>
        public DateTimeOffset? Ends { get; internal set; }
    }

    public sealed partial class Client
    {
        private const int MaintenanceCode = -102;

        private string? _refusal;

        /// <summary>Maintenance has changed. While the game is closed, the client keeps reconnecting.</summary>
        public event Action<MaintenanceNotice?>? MaintenanceChanged;

        /// <summary>The announced or current maintenance, or null.</summary>
        public MaintenanceNotice? Maintenance { get; private set; }

        private void Announce(MaintenanceNotice? notice)
        {
            if (notice != Maintenance) Loop.Raise(MaintenanceChanged, Maintenance = notice);
        }

        private void Notify(Notification n)
        {
            DateTimeOffset? Time(string name) => long.TryParse(Json.Parse(n.Content)[name].Text, out var ms) && ms > 0
                ? DateTimeOffset.FromUnixTimeMilliseconds(ms) : null;
            if (n.Code != MaintenanceCode) _notified.Raise(n);
            else if (Time("starts") is not { } starts) Announce(notice: null);
            else Announce(new MaintenanceNotice { Message = n.Subject, Starts = starts, Ends = Time("ends") });
        }

        /// <summary>Notes the message with which the closed game has refused the client.</summary>
        internal void Refused(string message)
        {
            if (message != _refusal && (_refusal != null || Maintenance == null))
                Announce(new MaintenanceNotice { Message = message, Starts = Maintenance?.Starts });
            _refusal = message;
        }
    }
}
