# Checks each properties file in the directory $1 with the image that the nodes are about to run.
set -u

check() {
  if kavka server --help | grep -q -e --check; then
    kavka server --check "$1"
  else
    # In an earlier image, the health check loads the settings. It reports "not ready" only if they are valid.
    output=$(kavka healthcheck "$1" 2>&1)
    case $output in *'not ready'*) ;; *) echo "$output" && false ;; esac
  fi
}

for file in "$1"/*.properties; do
  if ! check "$file"; then
    echo "The new configuration is invalid. No pod was changed."
    exit 1
  fi
done
