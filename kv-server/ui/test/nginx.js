/** Runs nginx with the shipped configuration in front of one upstream port, with and without TLS. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { directory, until } from './cluster.js';

const SHIPPED = new URL('../../../deploy/examples/proxies/nginx.conf', import.meta.url);

/**
 * Listens on a free port of the loopback address, and returns the port.
 *
 * @param {import('node:net').Server} server
 */
export async function listen(server) {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return /** @type {import('node:net').AddressInfo} */ (server.address()).port;
}

async function freePorts() {
  const probes = [createServer(), createServer()];
  const ports = await Promise.all(probes.map(listen));
  await Promise.all(probes.map((probe) => once(probe.close(), 'close')));
  return ports;
}

/**
 * @param {number} upstreamPort
 * @param {string} readTimeout the time after which nginx responds with its 504 page
 */
export async function startNginx(upstreamPort, readTimeout) {
  const [port, tlsPort] = await freePorts();
  const site = (await readFile(SHIPPED, 'utf8'))
    .replace(/( *server 10\.0\.0\..*\n)+/, `server 127.0.0.1:${upstreamPort};\n`)
    .replace(/listen .*;/, `listen 127.0.0.1:${port}; listen 127.0.0.1:${tlsPort} ssl; ssl_certificate cert.pem; ssl_certificate_key key.pem;`)
    .replace(/proxy_read_timeout \w+;/, `proxy_read_timeout ${readTimeout};`);
  const prefix = await mkdtemp(`${directory}/nginx-`);
  execFileSync('openssl', 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=127.0.0.1 -keyout key.pem -out cert.pem'.split(' '), { cwd: prefix, stdio: 'pipe' });
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`).join('\n');
  await writeFile(`${prefix}/nginx.conf`, `daemon off; master_process off; pid pid; events {} http { access_log off; ${paths}\n${site}}`);
  const nginx = spawn('nginx', ['-p', prefix, '-e', 'error.log', '-c', 'nginx.conf'], { stdio: 'inherit' });
  process.on('exit', () => nginx.kill());
  await once(nginx, 'spawn');
  const origin = `http://127.0.0.1:${port}`;
  await until(() => fetch(`${origin}/livez`).then((response) => response.ok, () => false));
  return { origin, tlsOrigin: `https://127.0.0.1:${tlsPort}`, stop: () => nginx.kill() };
}
