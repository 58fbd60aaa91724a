//! The meaning of a trait, by its name.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

use super::{compact, is_among, is_digit, words};

/// The meaning of a trait for the matcher.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// A first name.
    FirstName,
    /// A middle name or a patronymic.
    MiddleName,
    /// A last name.
    LastName,
    /// The second of two last names.
    SecondLastName,
    /// A whole name.
    FullName,
    /// A generation, such as `Jr.`
    Suffix,
    /// A gender or a form of address.
    Gender,
    /// A birth date or year.
    BirthDate,
    /// A place of birth.
    BirthPlace,
    /// A street with or without its number, or a whole address.
    Street,
    /// A house number.
    HouseNumber,
    /// The second line of an address.
    AddressLine,
    /// A postal code.
    PostalCode,
    /// A city.
    City,
    /// A state or province.
    Region,
    /// An employer.
    Company,
    /// An email address.
    Email,
    /// A phone number.
    Phone,
    /// A number that only one person has.
    NationalId,
    /// A number that a family can share.
    Number,
    /// The trait is not compared.
    Ignored,
}

const ADDRESS: &str = "address addresses addr adresse anschrift adres adress direccion domicilio \
    indirizzo endereco morada osoite adresa";

/// The names of each role, without their gaps.
const NAMES: [(Role, &str); 21] = [
    (
        Role::FirstName,
        "firstname firstnames first fname given givenname givennames forename forenames \
        christianname namefirst namegiven vorname prenom prenoms nombre nombres nome primeironome \
        voornaam fornamn fornavn etunimi imie jmeno keresztnev prenume isim adi имя όνομα 名 이름",
    ),
    (
        Role::MiddleName,
        "middlename middlenames middle middleinitial mname namemiddle zweitname \
        segundonombre patronymic отчество",
    ),
    (
        Role::LastName,
        "lastname last lname surname familyname family namelast namefamily nachname \
        familienname zuname nomdefamille nomfamille apellido apellidos primerapellido apellidopaterno \
        cognome sobrenome apelido achternaam efternamn efternavn etternavn sukunimi nazwisko \
        prijmeni vezeteknev soyad soyadi фамилия επώνυμο 姓",
    ),
    (Role::SecondLastName, "apellido2 segundoapellido apellidomaterno secondlastname"),
    (
        Role::FullName,
        "name fullname namefull displayname kundenname nom nomcomplet nombrecompleto \
        nomecompleto naam namn navn nimi nume adsoyad фио 姓名 氏名 名前 성명",
    ),
    (Role::Suffix, "suffix namesuffix generation generationalsuffix namenszusatz"),
    (
        Role::Gender,
        "gender gendercode sex salutation geschlecht anrede sexe civilite sexo genero sesso \
        geslacht plec",
    ),
    (
        Role::BirthDate,
        "birthday birthdate birthdt birth bday dateofbirth datebirth dob born bornon \
        birthyear yearofbirth yob geburtstag geburtsdatum gebdatum gebdat geboren geburtsjahr \
        datedenaissance datenaissance naissance fechadenacimiento fechanacimiento fechanac nacimiento \
        datadinascita datanascita datadenascimento datanascimento nascimento geboortedatum \
        fodelsedatum fodselsdato syntymaaika dataurodzenia datumnarozeni dogumtarihi датарождения \
        出生日期 生日 生年月日 생년월일",
    ),
    (
        Role::BirthPlace,
        "birthplace placeofbirth birthcity geburtsort lieudenaissance \
        lugardenacimiento luogodinascita geboorteplaats",
    ),
    (Role::Street, ADDRESS),
    (
        Role::Street,
        "street streetname streetaddress fulladdress addressline line lines road strasse str \
        strassehausnummer strassenr rue voie calle via rua logradouro straat gata gatuadress gade vej \
        ulica ulice sokak улица 地址 住所 주소",
    ),
    (
        Role::HouseNumber,
        "housenumber houseno housenum house streetnumber streetno streetnum \
        buildingnumber addressnumber hausnummer hausnr numero numerorue civico huisnummer nrdomu дом",
    ),
    (
        Role::AddressLine,
        "address2 addr2 addressline2 line2 street2 adresse2 apartment apt unit flat \
        adresszusatz complement complemento",
    ),
    (
        Role::PostalCode,
        "postalcode postcode postal zip zipcode pincode plz postleitzahl codepostal cp \
        codigopostal cap cep postnummer postnr postinumero kodpocztowy psc postakodu индекс 邮编 \
        郵便番号 우편번호",
    ),
    (
        Role::City,
        "city cityname town suburb locality municipality ort wohnort stadt ville commune ciudad \
        localidad poblacion municipio citta comune cidade plaats woonplaats stad postort poststed \
        kaupunki miasto miejscowosc mesto sehir город 城市 市区町村",
    ),
    (
        Role::Region,
        "state statecode region province county bundesland kanton provincia estado \
        provincie wojewodztwo область 都道府県",
    ),
    (
        Role::Company,
        "company companyname employer organization organisation firma entreprise societe \
        empresa azienda bedrijf",
    ),
    (
        Role::Email,
        "email emails emailaddress emailadresse mail courriel correo correoelectronico epost 邮箱",
    ),
    (
        Role::Phone,
        "phone phones telephone tel mobile mobilenumber cell telefon telefonnummer mobil handy \
        portable telefono movil celular cellulare telefone telefoon puhelin 电话 電話番号",
    ),
    (
        Role::NationalId,
        "nationalid nationalidnumber nationalnumber natid idnumber governmentid personalid \
        personalnumber ssn socsecid socialsecurity socialsecurityid socialsecuritynumber sin nino nin \
        nationalinsurancenumber nhsnumber taxid passport passportnumber passportno driverslicense \
        steuerid svnr sozialversicherungsnummer ausweisnummer ahv nir dni nie nif curp rut cpf \
        codicefiscale bsn personnummer cpr hetu pesel rodnecislo tckn aadhaar снилс 身份证号",
    ),
    (
        Role::Number,
        "loyaltyid loyaltynumber cardnumber membernumber membershipnumber accountnumber \
        policynumber insurancenumber taxnumber iban kartennummer steuernummer",
    ),
];

/// The words that do not change a meaning: `billing_zip`.
const NEUTRAL: &str = "customer cust contact client person patient user member profile traits kunde \
    kunden cliente home billing shipping mailing delivery residential res primary main default current \
    legal personal private location";
/// The words that decide within a longer name: `work_phone`.
const DECISIVE: &str = "postcode postalcode zip zipcode phone email ssn dob birthdate dateofbirth \
    geburtsdatum firstname givenname vorname lastname familyname surname nachname";
/// The words of a trait about somebody or something else.
const FOREIGN: &str = "company employer office store spouse partner child children parent mother father \
    emergency guardian agent owner manager referrer recipient pet at date time verified id hash \
    rep advisor doctor by last sent count";

static ROLES: LazyLock<BTreeMap<String, Role>> = LazyLock::new(|| {
    NAMES
        .iter()
        .flat_map(|(role, names)| names.split(' ').map(|name| (compact(name), *role)))
        .collect()
});

impl Role {
    /// The role of the trait with this path, such as `billingAddress.postalCode`.
    pub fn of(path: &str) -> Self {
        let (mut spaced, mut previous) = (String::new(), ' ');
        for letter in path.chars() {
            spaced.extend((previous.is_lowercase() && letter.is_uppercase()).then_some(' '));
            spaced.push(letter);
            previous = letter;
        }
        let named = |words: &[String]| {
            let name = words.concat();
            ROLES.get(&name).or_else(|| ROLES.get(name.trim_end_matches(is_digit))).copied()
        };
        let all = words(&spaced);
        let own: Vec<String> =
            all.iter().filter(|word| !is_among(word, NEUTRAL)).cloned().collect();
        // The name in `shipping.name` or `user_name` need not be that of the customer.
        let may_name = !all.iter().any(|word| is_among(word, "shipping delivery location"))
            && all.concat() != "username";
        let is_name =
            |role: &Self| matches!(role, Self::FirstName | Self::LastName | Self::FullName);
        let in_address = || {
            let (_, rest) = own.split_first().filter(|(first, _)| is_among(first, ADDRESS))?;
            named(rest).filter(|role| !is_name(role))
        };
        let within = || {
            let mut spans =
                (0..own.len()).flat_map(|start| (1..=3).map(move |length| start..start + length));
            let span = spans.find(|span| {
                own.get(span.clone()).is_some_and(|words| is_among(&words.concat(), DECISIVE))
            })?;
            let is_own = !own[..span.start]
                .iter()
                .chain(&own[span.end..])
                .any(|word| is_among(word, FOREIGN));
            named(&own[span]).filter(|role| is_own && (may_name || !is_name(role)))
        };
        let plain = || named(&own).filter(|role| may_name || !is_name(role));
        named(&all).or_else(plain).or_else(in_address).or_else(within).unwrap_or(Self::Ignored)
    }
}
