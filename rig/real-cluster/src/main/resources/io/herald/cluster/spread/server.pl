# The server in each pod. A greeting is one line: the pod, its node, and the client's address as the pod sees it.
#
#   TCP 7   greets and echoes; sends "!" when the pod ends
#   TCP 8   greets, and sends a byte every second
#   TCP 9   reads to the end, and answers with the number of bytes
#   TCP 19  sends without end
#   TCP 80  answers an HTTP request with the node's name; after GET /busy/SECONDS, with status 503 for that long
#   UDP 7   answers with a greeting and the length of the query
#
#   SIGUSR1 stops accepting connections on TCP 7, and shortens that port's accept queue
#   SIGHUP  closes TCP 80, so that the readiness probe fails
#   SIGUSR2 undoes both
use strict;
use IO::Socket::IP;

my $block = 'x' x 65536;
my (%listeners, %udp, %connections, $readers, $writers, $busy_until, $streamed_at, @signals);

sub open_port {
    my $socket = IO::Socket::IP->new(LocalHost => '::', V6Only => 0, ReuseAddr => 1, @_) or die $@;
    $socket->blocking(0);
    vec($readers, fileno $socket, 1) = 1;
    return $socket;
}

sub listen_on {
    my $listener = open_port(LocalPort => $_[0], Listen => 1024);
    $listeners{fileno $listener} = $listener;
}

sub obey {
    my ($signal) = @_;
    my %on = map { $_->sockport => $_ } values %listeners;
    if ($signal eq 'HUP') {
        return unless $on{80};
        vec($readers, fileno $on{80}, 1) = 0;
        delete $listeners{fileno $on{80}};
    } else {
        my $accepts = $signal eq 'USR2' ? 1 : 0;
        listen $on{7}, $accepts ? 1024 : 16;
        vec($readers, fileno $on{7}, 1) = $accepts;
        listen_on(80) if $accepts && !$on{80};
    }
}

sub greeting {
    return "$ENV{HOSTNAME} $ENV{NODE} " . ($_[0]->peerhost =~ s/^::ffff://r);
}

sub accept_on {
    my ($listener) = @_;
    my $socket = $listener->accept or return 0;
    my $port = $listener->sockport;
    $socket->blocking(0);
    $connections{fileno $socket} = {socket => $socket, port => $port, bytes => 0};
    vec($port == 19 ? $writers : $readers, fileno $socket, 1) = 1;
    syswrite $socket, greeting($socket) . "\n" if $port == 7 || $port == 8;
    return 1;
}

# Returns whether the connection stays open.
sub serve {
    my ($connection) = @_;
    my ($socket, $port) = @$connection{qw(socket port)};
    return syswrite($socket, $block) || $!{EAGAIN} if $port == 19;
    my $length = sysread $socket, my $data, 65536;
    return $!{EAGAIN} unless defined $length;
    return $length && syswrite $socket, $data if $port == 7;
    $connection->{bytes} += $length;
    return 1 if $port == 9 && $length;
    $busy_until = time + $1 if $data =~ m{^GET /busy/(\d+)};
    my $status = time < $busy_until ? '503 Busy' : '200 OK';
    syswrite $socket, $port == 9 ? "$connection->{bytes}\n"
        : "HTTP/1.0 $status\r\nContent-Length: " . length($ENV{NODE}) . "\r\n\r\n$ENV{NODE}";
    return 0;
}

$SIG{PIPE} = 'IGNORE';
$SIG{$_} = sub { push @signals, $_[0] } for qw(HUP USR1 USR2);
$SIG{TERM} = sub {
    syswrite $_->{socket}, '!' for grep { $_->{port} == 7 } values %connections;
    exit;
};
# On the host's network, a socket without an address would answer from that of the default route's interface.
for my $address (split /,/, $ENV{ADDRESSES}) {
    my $socket = open_port(LocalHost => $address, LocalPort => 7, Proto => 'udp');
    $udp{fileno $socket} = $socket;
}
listen_on($_) for 7, 8, 9, 19, 80;
while (1) {
    obey(shift @signals) while @signals;
    if ($streamed_at != time) {
        $streamed_at = time;
        syswrite $_->{socket}, '.' for grep { $_->{port} == 8 } values %connections;
    }
    next if select(my $readable = $readers, my $writable = $writers, undef, 0.25) < 1;
    my $ready = unpack 'b*', $readable | ($writable // '');
    while ($ready =~ /1/g) {
        my $fd = pos($ready) - 1;
        if (my $udp = $udp{$fd}) {
            $udp->send(greeting($udp) . ' ' . length $_) if $udp->recv($_, 65536);
        } elsif ($listeners{$fd}) {
            1 while accept_on($listeners{$fd});
        } elsif (!serve($connections{$fd})) {
            vec($readers, $fd, 1) = vec($writers, $fd, 1) = 0;
            delete $connections{$fd};
        }
    }
    # Serving several connections in one round takes less CPU time.
    select undef, undef, undef, 0.001;
}
