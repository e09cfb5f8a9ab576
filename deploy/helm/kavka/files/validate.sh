# Checks each properties file in the directory $1 with the image that the nodes are about to run.
set -u

for file in "$1"/*.properties; do
  if ! kavka server --check "$file"; then
    echo "The new configuration is invalid. No pod was changed."
    exit 1
  fi
done
