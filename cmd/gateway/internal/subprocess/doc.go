// Package subprocess runs a command that must not outlive its lock. Users shouldn't notice the process in between: the
// command has the terminal, gets the signals, and ends if gateway run is killed.
//
// A process can't react when it's killed or stopped itself, so two of them watch each other:
//
//	gateway run report -- ./report.sh     the supervisor, which the user has started: passes signals on
//	    lock-holder hold 4711 report ...  the holder: renews the lock and watches the command
//	        ./report.sh                   the command
//
// If the supervisor is killed, the holder kills the command and everything it has started. If the
// holder is killed, the supervisor does that, but only on Linux. If the supervisor is stopped, the
// holder still renews the lock. If the holder is stopped, the supervisor continues it. If both are
// killed at once, only the command itself ends, and only on Linux.
//
// Each of the three has a process group of its own. On Windows, there is no supervisor: the system
// itself kills the command's job object when gateway run ends.
package subprocess
