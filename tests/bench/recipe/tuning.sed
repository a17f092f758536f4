# What an administrator would change in the manual setup to make it fail over quickly.
s/default-server .*/default-server port 9201 inter 1s rise 1 fall 2 on-marked-down shutdown-sessions/
s/interval 2$/interval 1/
# At that rate the script's lock file and its resets would fail checks at random.
s|^\tserver  *= .*|&\n\tserver_args     = --tuned|
