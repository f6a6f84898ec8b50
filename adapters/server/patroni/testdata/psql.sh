# The set-up of TestLoginsAgreeWithPsql. "files DIR PORT" writes the certificates and the files of the clients, and
# "serve DIR PORT BINDIR" runs the server.
set -e
cd "$2"
umask 077

if [ "$1" = serve ]; then
	PATH=$4:$PATH
	initdb -D data -U postgres -A trust -N
	postgres --single -F -D data postgres <<'SQL'
create user holder
create user app password 'a:b\c '
create database app
SQL
	printf '%s\n' 'hostssl all holder all cert' 'host all app all scram-sha-256' 'local all app scram-sha-256' \
		'host all postgres all trust' 'local all postgres trust' >data/pg_hba.conf
	printf '%s\n' 'ssl = on' "ssl_cert_file = '$2/self-signed.crt'" "ssl_key_file = '$2/key'" "ssl_ca_file = '$2/ca.crt'" >>data/postgresql.conf
	exec postgres -D data -h 127.0.0.1 -p "$3" -k "$2" -F
fi

for key in key ca.key sub.key; do
	openssl ecparam -name prime256v1 -genkey -out $key # it writes the parameters before the key
done
openssl req -new -x509 -key ca.key -subj /CN=authority -out ca.crt
openssl req -new -x509 -key key -subj /CN=localhost -out self-signed.crt

# issue NAME SUBJECT [EXTENSIONS] uses the authority $by and the key $key, and is valid for $days.
by=ca key=sub.key days=2
issue() {
	printf '%b\n' "$3" >extensions
	openssl req -new -key $key -subj "$2" |
		openssl x509 -req -days $days -CA $by.crt -CAkey $by.key -CAcreateserial -extfile extensions -out "$1.crt"
}
issue sub /CN=intermediate 'basicConstraints=critical,CA:true\nnameConstraints=permitted;DNS:example.test'
key=key
issue cn /CN=localhost
issue cn-and-dns /CN=localhost subjectAltName=DNS:db.example.test
issue cn-and-ip /CN=localhost subjectAltName=IP:127.0.0.1
issue ip-as-cn /CN=127.0.0.1 subjectAltName=DNS:other
issue ip-as-cn-and-other-ip /CN=127.0.0.1 subjectAltName=IP:127.0.0.2
issue ip-as-dns /CN=other subjectAltName=DNS:127.0.0.1
issue two-cns /CN=localhost/CN=second
issue wildcard '/CN=*.example.test'
issue partial-wildcard /CN=other 'subjectAltName=DNS:db*.example.test'
issue client-only /CN=localhost extendedKeyUsage=clientAuth
issue not-for-tls /CN=localhost keyUsage=dataEncipherment
issue holder /CN=holder
days=-1
issue expired /CN=localhost
by=sub days=2
issue without-chain /CN=db.example.test
issue outside-constraints /CN=db.other.test
cat without-chain.crt sub.crt >within-constraints.crt
cat sub.crt >>outside-constraints.crt
cat sub.crt ca.crt >bundle.crt

printf '%s\n' '[ca]' 'default_ca = own' '[own]' 'database = index' 'crlnumber = number' 'default_md = sha256' 'default_crl_days = 2' \
	'certificate = ca.crt' 'private_key = ca.key' >ca.cnf
: >index
echo 01 >number
openssl ca -config ca.cnf -gencrl -out empty.crl
openssl ca -config ca.cnf -revoke cn.crt
openssl ca -config ca.cnf -gencrl -out revoked.crl
mkdir revoked
cp revoked.crl revoked
openssl rehash revoked

openssl pkcs8 -topk8 -in key -nocrypt -outform DER -out key.der
openssl pkcs8 -topk8 -in key -passout pass:example -out key.pkcs8
openssl ec -in key -aes256 -passout pass:example -out key.legacy
sed 3d key.pkcs8 >key.damaged
cat holder.crt key >holder.pem
cp key key.public

echo text >garbage
printf '%s\n' '[password]' sslpassword=example '[wrong]' sslpassword=wrong '[address]' hostaddr=127.0.0.1 >services
password='a\:b\\c '
printf '%s\n' '# a comment' "localhost:$3:app:app:$password" >by-name
printf '%s\r\n' "127.0.0.1:*:*:*:$password:ignored" >by-address
printf '%s\n' "$2:$3:*:app:$password" >by-socket
cp by-name public
chmod 644 key.public public
