# Runs jobs beside the steps of .ci/run. Linux only.
job_logs=$(mktemp -d)
declare -A job_pids=()

stop_jobs() {
  for pid in "${job_pids[@]}"; do kill -- "-$pid" 2>/dev/null || true; done
  rm -rf "$job_logs"
}
trap stop_jobs EXIT

# start_job NAME COMMAND…: starts the job in a process group of its own, so that stop_jobs reaches its children.
start_job() {
  set -m
  "${@:2}" </dev/null >"$job_logs/$1" 2>&1 &
  job_pids[$1]=$!
  set +m
}

# start_when_idle NAME COMMAND…: starts a job without timing checks on the CPU time that the other steps leave idle.
# Linux can divide the CPU between sessions before it looks at process priorities (autogroups, see sched(7)), and some
# tested nodes have sessions of their own. The job therefore gets its own session, also with the lowest priority.
start_when_idle() {
  setsid bash -c '
    { echo 19 >/proc/self/autogroup; } 2>/dev/null
    chrt --idle --pid 0 $$ 2>/dev/null
    exec nice -n 19 "$@"' - "${@:2}" >"$job_logs/$1" 2>&1 &
  job_pids[$1]=$!
}

# finish NAME: waits for the job, prints its output, and fails if the job failed.
finish() {
  local status=0
  echo "── $1 (background job)"
  wait "${job_pids[$1]}" || status=$?
  unset "job_pids[$1]"
  cat "$job_logs/$1"
  return "$status"
}
