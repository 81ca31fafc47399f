# Fits the packages of the operator's services to an image: what they link into /etc, no host has there.
find . -type l -lname '/etc/*' | while read -r link; do
  target=$root$(readlink "$link")
  if [ -f "$target" ] && [ ! -L "$target" ]; then cp --remove-destination "$target" "$link"; fi
done
